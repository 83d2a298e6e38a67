import { nameOf } from "@drover/lib/definitions/workloads";
import type { Command } from "commander";
import { persistentPaths } from "../../operations/workloads/members";
import { type Found, findWorkload, jobPath } from "../apps/find";
import { removeApp, removePod } from "../apps/remove";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";

interface RemoveOptions {
  environment: string;
  yes?: boolean;
  job?: boolean;
}

export function addRemove(drover: Command): void {
  const command = drover.command("remove");
  command
    .description("Stop an app, pod or job, and delete its definition and persistent volumes.")
    .argument("<app>", "an id, or a job's name")
    .option("--job", "the job, if an app has the same name")
    .addOption(environmentOption())
    .option("-y, --yes", "do not prompt")
    .addHelpText("after", examples("remove demo-nginx", "remove backup --job --yes"))
    .action(async (name: string, options: RemoveOptions) => {
      if (!options.yes && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal. Add --yes to remove ${name}`);
      }
      await exitsWith(remove)(name, options);
    });
}

function consequences({ kind, value }: Found): string {
  if (kind !== "app") return "";
  const volumes = persistentPaths(value).length > 0 ? " and the data in its persistent volumes" : "";
  return `, with its ${value.tasksRunning} running instances${volumes}`;
}

function remove(name: string, { environment, yes, job }: RemoveOptions): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const found = await findWorkload(cluster, name, job);
    const { kind, id } = found;
    if (kind === "group") throw new Error(`${nameOf(found)} is a group. Remove each of its apps and pods by name`);
    if (
      !yes &&
      !(await isConfirmed(`Remove the ${kind} ${nameOf(found)} from ${environment}${consequences(found)}?`))
    ) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
    if (kind === "job") await cluster.request("chronos", jobPath(id), { method: "DELETE" });
    else await (kind === "app" ? removeApp : removePod)(cluster.marathon, id);
    say(`Removed the ${kind} ${nameOf(found)}`);
    return 0;
  });
}
