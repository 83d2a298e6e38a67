import { type LogOptions, printAppLog } from "@drover/lib/marathon/app-log";
import type { Command } from "commander";
import { findApp } from "../apps/find";
import { type Cluster, withCluster, withClusterApi } from "../cluster/cluster";
import { sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith, wholeNumber } from "../command-line";
import { savedLogin } from "../login/saved-login";
import { printFromConsole } from "../logs/console-log";
import { machineLog, printFromMachines, serviceLog } from "../logs/machine-log";
import { stackEnvironment } from "../pulumi/stack";

export function addLogs(drover: Command): void {
  drover
    .command("logs")
    .description(
      "Print what all instances of an app write, a service of the cluster on all its machines, or a machine's journal.",
    )
    .argument("<name>", "an app, a service such as marathon, or a machine; /marathon is always the app")
    .option("-f, --follow", "go on with what comes")
    .option("-n, --lines <count>", "how many lines of the past", wholeNumber, 100)
    .addOption(environmentOption())
    .addHelpText("after", examples("logs demo-nginx -f", "logs mesos-master -n 20", "logs slave-000"))
    .action(exitsWith(logs));
}

const print = (text: string) => process.stdout.write(text);
const complain = (text: string) => process.stderr.write(`${text}\n`);

async function logs(name: string, options: LogOptions & { environment: string }): Promise<number> {
  // Whoever reads it has seen enough: `drover logs … | head`.
  process.stdout.on("error", () => process.exit(0));
  const { environment, follow = false, lines } = options;
  if (savedLogin(environment) && isApp(name, environment, options)) {
    await withClusterApi(environment, async (door) => {
      await printFromConsole(door, (await findApp(door.marathon, name)).id, { follow, lines }, print);
    });
    return 0;
  }
  return withCluster(environment, async (cluster) => {
    const found = await printLog(cluster, name, { follow, lines });
    return found ? 0 : exitCodes.failed;
  });
}

/** By the environment's file alone. */
function isApp(name: string, stack: string, options: LogOptions): boolean {
  const environment = stackEnvironment(stack);
  const isMachine = [...environment.core, ...environment.slaves].some(({ hostname }) => hostname === name);
  return !isMachine && !serviceLog(name, environment, options);
}

async function printLog(cluster: Cluster, name: string, options: LogOptions): Promise<boolean> {
  const { machines } = cluster.outputs;
  const service = serviceLog(name, stackEnvironment(cluster.name), options);
  const chosen = machines.filter(({ hostname, role }) => (service ? role === service.role : hostname === name));
  if (chosen.length > 0) {
    const targets = chosen.map((machine) => sshTarget(cluster.name, cluster.outputs, machine));
    return printFromMachines(targets, service?.command ?? machineLog(options), options.follow, print, complain);
  }
  const { id } = await findApp(cluster.marathon, name);
  const hasBegun = await printAppLog(cluster, id, options, print, complain);
  if (!hasBegun) complain(`${id.slice(1)} has not started yet: \`drover apps\` says what it waits for`);
  return hasBegun;
}
