import { Command } from "commander";
import { version } from "../package.json";
import { addEnvironmentOptions, environmentOption, resolveEnvironment } from "./command-line";

/** A command's line in the help, and a loader for the function that defines the command. */
type Entry = readonly [summary: string, load: () => (drover: Command) => void];

/** The group that the help omits. */
const contributors = "Contributors";

/** Every command by topic, in the order of the help. Only the command that runs is loaded, to keep start-up fast. */
const groups: Record<string, Record<string, Entry>> = {
  Clusters: {
    init: ["Create an environment file", () => require("./commands/init").addInit],
    up: ["Create or update a cluster", () => require("./commands/up").addUp],
    status: ["Show a cluster's health and endpoints", () => require("./commands/status").addStatus],
    verify: ["Run a smoke test on a cluster", () => require("./commands/verify").addVerify],
    down: ["Destroy a cluster", () => require("./commands/down").addDown],
  },
  "Apps and jobs": {
    apps: ["List apps", () => require("./commands/apps").addApps],
    deploy: ["Deploy an app and wait until it is healthy", () => require("./commands/deploy").addDeploy],
    push: ["Push an image to the cluster's registry", () => require("./commands/push").addPush],
    scale: ["Set an app's number of instances", () => require("./commands/scale").addScale],
    restart: ["Restart an app's instances", () => require("./commands/restart").addRestart],
    remove: ["Remove an app", () => require("./commands/remove").addRemove],
    logs: ["Print the logs of an app, service or machine", () => require("./commands/logs").addLogs],
    exec: ["Run a command in an app's instance", () => require("./commands/exec").addExec],
    jobs: ["List Chronos jobs", () => require("./commands/jobs").addJobs],
    run: ["Start a Chronos job now", () => require("./commands/run").addRun],
  },
  Machines: {
    ssh: ["Log in to a machine", () => require("./commands/ssh").addSsh],
    drain: ["Move a slave's tasks away for maintenance", () => require("./commands/drain").addDrain],
    undrain: ["Return a drained slave to service", () => require("./commands/undrain").addUndrain],
    replace: ["Recreate a machine and erase its data", () => require("./commands/replace").addReplace],
    autoscale: ["Adjust the number of slaves to the load", () => require("./commands/autoscale").addAutoscale],
    diagnose: ["Collect logs and state into an archive", () => require("./commands/diagnose").addDiagnose],
  },
  Backups: {
    backup: ["Back up a cluster", () => require("./commands/backup").addBackup],
    restore: ["Restore a backup", () => require("./commands/restore").addRestore],
  },
  Access: {
    open: ["Open the console, a service or an app", () => require("./commands/open").addOpen],
    login: ["Log in with single sign-on", () => require("./commands/login").addLogin],
    logout: ["End the single sign-on session", () => require("./commands/logout").addLogout],
    audit: ["Show the audit log", () => require("./commands/audit").addAudit],
    rotate: ["Rotate the CA, keys and passwords", () => require("./commands/rotate").addRotate],
  },
  "Environments and state": {
    environments: ["List environments", () => require("./commands/environments").addEnvironments],
    use: ["Select the default environment", () => require("./commands/environments").addUse],
    env: ["Print shell variables for plain `pulumi`", () => require("./commands/env").addEnv],
  },
  Tools: {
    setup: ["Install tools and build images", () => require("./commands/setup").addSetup],
    images: ["List or pin the services' images", () => require("./commands/images").addImages],
    sbom: ["Write a software bill of materials", () => require("./commands/sbom").addSbom],
    completion: ["Print shell completion", () => require("./commands/completion").addCompletion],
  },
  [contributors]: {
    test: ["Run Drover's tests", () => require("./commands/test").addTest],
    bench: ["Run Drover's benchmarks", () => require("./commands/bench").addBench],
  },
};

/** The command that the arguments name, or ask help for. */
function commandIn(args: readonly string[]): string | undefined {
  const isValue = (index: number) => ["-e", "--environment"].includes(args[index - 1] ?? "");
  return args.find((arg, index) => !arg.startsWith("-") && arg !== "help" && !isValue(index));
}

/**
 * The command line of `drover`. Invalid usage throws a `CommanderError` before anything is changed.
 * @param args if given, only the command that they name is loaded; the others get their line in the help
 */
export function program(args?: readonly string[]): Command {
  const drover = new Command("drover")
    .description("Provision and operate Apache Mesos clusters.")
    .version(version)
    .addOption(environmentOption())
    .enablePositionalOptions()
    .exitOverride()
    .hook("preAction", (_, command) => resolveEnvironment(command))
    .showHelpAfterError("Nothing was changed. Add --help for usage.")
    .addHelpText(
      "after",
      "\nRun `drover <command> --help` for details.\nExit codes: 0 success, 1 failure, 2 invalid usage (nothing was changed).",
    );
  const wanted = args && commandIn(args);
  // A word that is not listed may be an alias, which only its command knows.
  const isUnlisted = wanted !== undefined && !Object.values(groups).some((group) => wanted in group);
  const loadsAll = !args || wanted === "completion" || isUnlisted;
  for (const [group, entries] of Object.entries(groups)) {
    for (const [name, [summary, load]] of Object.entries(entries)) {
      if (loadsAll || name === wanted) load()(drover);
      const command = drover.commands.find((each) => each.name() === name) ?? drover.command(name);
      command.summary(summary).helpGroup(`${group}:`);
    }
  }
  addEnvironmentOptions(drover);
  return drover.configureHelp({
    subcommandTerm: (command) => command.name(),
    visibleCommands: () => drover.commands.filter((command) => command.helpGroup() !== `${contributors}:`),
  });
}
