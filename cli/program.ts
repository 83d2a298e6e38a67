import { Command } from "commander";
import { version } from "../package.json";
import { checkDefaultEnvironment } from "./command-line";
import { addApps } from "./commands/apps";
import { addAudit } from "./commands/audit";
import { addAutoscale } from "./commands/autoscale";
import { addBackup } from "./commands/backup";
import { addBench } from "./commands/bench";
import { addCompletion } from "./commands/completion";
import { addDeploy } from "./commands/deploy";
import { addDiagnose } from "./commands/diagnose";
import { addDown } from "./commands/down";
import { addDrain } from "./commands/drain";
import { addEnv } from "./commands/env";
import { addExec } from "./commands/exec";
import { addImages } from "./commands/images";
import { addInit } from "./commands/init";
import { addJobs } from "./commands/jobs";
import { addLogin } from "./commands/login";
import { addLogout } from "./commands/logout";
import { addLogs } from "./commands/logs";
import { addOpen } from "./commands/open";
import { addPush } from "./commands/push";
import { addRemove } from "./commands/remove";
import { addReplace } from "./commands/replace";
import { addRestart } from "./commands/restart";
import { addRestore } from "./commands/restore";
import { addRotate } from "./commands/rotate";
import { addRun } from "./commands/run";
import { addSbom } from "./commands/sbom";
import { addScale } from "./commands/scale";
import { addSetup } from "./commands/setup";
import { addSsh } from "./commands/ssh";
import { addStatus } from "./commands/status";
import { addTest } from "./commands/test";
import { addUndrain } from "./commands/undrain";
import { addUp } from "./commands/up";
import { addVerify } from "./commands/verify";

/** Every command, in the order of the help. */
const commands = [
  addUp,
  addStatus,
  addDown,
  addApps,
  addPush,
  addDeploy,
  addScale,
  addRestart,
  addRemove,
  addLogs,
  addExec,
  addJobs,
  addRun,
  addOpen,
  addLogin,
  addLogout,
  addAudit,
  addSsh,
  addDrain,
  addUndrain,
  addVerify,
  addDiagnose,
  addReplace,
  addAutoscale,
  addRotate,
  addBackup,
  addRestore,
  addInit,
  addEnv,
  addCompletion,
  addSetup,
  addImages,
  addSbom,
  addTest,
  addBench,
];

/** The command line of `drover`. What it does not understand is a `CommanderError`, thrown before anything is done. */
export function program(): Command {
  const drover = new Command("drover")
    .description("Mesos clusters without pets: bring one up, look after it, take it down.")
    .version(version)
    .enablePositionalOptions()
    .exitOverride()
    .hook("preAction", (_, command) => checkDefaultEnvironment(command))
    .showHelpAfterError("Nothing was done. --help shows what there is.")
    .addHelpText(
      "after",
      "\n`npm run <command> -- <arguments>` is the same. Exit codes: 0 done, 1 failed, 2 not understood and nothing done.",
    );
  for (const add of commands) add(drover);
  return drover;
}
