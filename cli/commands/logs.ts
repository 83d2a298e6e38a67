import { nameOf } from "@drover/lib/definitions/workloads";
import { type LogOptions, printAppLog } from "@drover/lib/marathon/app-log";
import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import type { Command } from "commander";
import { findWorkload } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { type Cluster, withCluster, withClusterApi } from "../cluster/cluster";
import { sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith, wholeNumber } from "../command-line";
import { printJobLog } from "../jobs/jobs";
import { savedLogin } from "../login/saved-login";
import { machineLog, printFromMachines, serviceLog } from "../logs/machine-log";
import { stackEnvironment } from "../pulumi/stack";

export function addLogs(drover: Command): void {
  drover
    .command("logs")
    .description(
      "Print the output of an app's instances, a job's last run, a cluster service, or a machine's journal. " +
        "For a failing app, this includes the last task that exited.",
    )
    .argument("<name>", "an app, job, service or machine; /marathon is always the app")
    .option("-f, --follow", "keep printing new output")
    .option("-n, --lines <count>", "the number of past lines", wholeNumber, 100)
    .option("-p, --previous", "an app's last task that exited, or a job's run before the last")
    .option("--job", "the job, if something else has the same name")
    .addOption(environmentOption())
    .addHelpText(
      "after",
      examples("logs demo-nginx -f", "logs web --previous", "logs mesos-master -n 20", "logs slave-000"),
    )
    .action(exitsWith(logs));
}

type Options = LogOptions & { environment: string; job?: boolean };

const print = (text: string): void => void process.stdout.write(text);
const warn = (text: string): void => void process.stderr.write(`${text}\n`);

async function logs(name: string, given: Options): Promise<number> {
  // The reader has closed the pipe, as in `drover logs … | head`.
  process.stdout.on("error", () => process.exit(0));
  const options = { ...given, follow: given.follow ?? false };
  const { environment } = options;
  if (savedLogin(environment) && !isInfrastructure(name, options)) {
    const isPrinted = await withClusterApi(environment, async (api) => {
      const { kind, id } = await findWorkload(api, name, options.job);
      if (kind === "app") await printFromConsole(api, id, options, print);
      return kind === "app";
    });
    if (isPrinted) return 0;
  }
  return withCluster(environment, async (cluster) => ((await printLog(cluster, name, options)) ? 0 : exitCodes.failed));
}

/** Whether the name is a machine's or a service's, according to the environment file. */
function isInfrastructure(name: string, options: Options): boolean {
  const environment = stackEnvironment(options.environment);
  const isMachine = [...environment.core, ...environment.slaves].some(({ hostname }) => hostname === name);
  return isMachine || serviceLog(name, environment, options) !== undefined;
}

async function printLog(cluster: Cluster, name: string, options: Options): Promise<boolean> {
  const service = serviceLog(name, stackEnvironment(cluster.name), options);
  const machines = cluster.outputs.machines.filter(({ hostname, role }) =>
    service ? role === service.role : hostname === name,
  );
  if (machines.length > 0 && !options.job) {
    if (options.previous) throw new Error("--previous applies only to apps and jobs");
    const targets = machines.map((machine) => sshTarget(cluster.name, cluster.outputs, machine));
    return printFromMachines(targets, service?.command ?? machineLog(options), options.follow, print, warn);
  }
  const found = await findWorkload(cluster, name, options.job);
  if (found.kind === "group") throw new Error(`${nameOf(found)} is a group. Name one of its apps`);
  if (found.kind === "pod") throw new Error(`${nameOf(found)} is a pod. Its logs are in Mesos' UI: drover open mesos`);
  const printer = { app: printAppLog, job: printJobLog }[found.kind];
  let isEmpty = true;
  const printed = (text: string): void => {
    isEmpty = false;
    print(text);
  };
  const hasTasks = await printer(cluster, found.id, options, printed, warn);
  if (!hasTasks) warn(`${nameOf(found)} ${options.previous ? "has no previous task" : "has not started yet"}`);
  else if (isEmpty && options.lines > 0) warn(`${nameOf(found)} has written no output`);
  return hasTasks;
}

/** The console sends a keep-alive every 10 s. */
const timeoutMs = 30_000;

/** Prints an app's output through the console, for users without SSH access. */
async function printFromConsole(
  api: ClusterApi,
  id: string,
  { lines, follow, previous }: LogOptions,
  print: (text: string) => void,
) {
  const answer = await api.open(
    "frontDoor",
    `/api/log${id}?lines=${lines}&follow=${follow}${previous ? "&previous=true" : ""}`,
    { timeoutMs },
  );
  const parser = new ServerSentEventParser();
  for await (const text of answer.setEncoding("utf8")) {
    for (const { data } of parser.push(text)) print(JSON.parse(data));
  }
}
