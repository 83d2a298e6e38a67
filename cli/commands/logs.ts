import type { JobLogResult } from "@drover/lib/chronos/job-log";
import { nameOf } from "@drover/lib/definitions/workloads";
import { type LogOptions, type LogOutput, type Stream, streams } from "@drover/lib/mesos/logs/entry";
import { type Command, InvalidArgumentError, Option } from "commander";
import { DateTime } from "luxon";
import { findWorkload } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { type RunningCluster, withCluster, withClusterApi } from "../cluster/cluster";
import { allSlaves, isMemberName } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { savedLogin } from "../login/saved-login";
import { machineLog, printFromMachines, serviceLog } from "../logs/machine-log";
import { appLog, defaultLines, jobLog, printer } from "../logs/workload-log";
import { stackEnvironment } from "../pulumi/stack";

export function addLogs(drover: Command): void {
  drover
    .command("logs")
    .description(
      "Print the output of an app's instances, a pod's containers, a job's last run, a cluster service, or a machine's journal. " +
        "For a failing app or pod, this includes the last task that exited. " +
        "Following a job ends with its newest run, and fails unless that run succeeds.",
    )
    .argument("<name>", "an app, pod, job, service or machine; /marathon is always the app")
    .option("-f, --follow", "keep printing new output")
    .option(
      "-n, --lines <count>",
      `the number of past lines of each task, or all (default: ${defaultLines})`,
      parseLines,
    )
    .option("--since <time>", "all lines of the last 10m, 2h or 1d, or since a time in ISO 8601", (text) =>
      parseSince(text, Date.now()),
    )
    .option("-t, --timestamps", "print when each line was written, in UTC")
    .addOption(new Option("--stream <name>", "only this stream of an app, pod or job").choices(streams))
    .option("-c, --container <name>", "only this container of a pod")
    .option("-p, --previous", "an app's last task that exited, or a job's run before the last")
    .addOption(new Option("--run <id>", "this run of a job, as `drover run` names it").conflicts("previous"))
    .option("--job", "the job, if something else has the same name")
    .addOption(environmentOption())
    .addHelpText(
      "after",
      examples(
        ...["logs demo-nginx -f", "logs web --previous", "logs web --since 10m --timestamps"],
        ...["logs mesos-master -n 20", "logs slave-000"],
      ),
    )
    .action(exitsWith(logs));
}

function parseLines(text: string): number {
  if (text === "all") return Infinity;
  if (/^\d+$/.test(text)) return Number.isSafeInteger(Number(text)) ? Number(text) : Infinity;
  throw new InvalidArgumentError("it must be a whole number from 0, or all");
}

const unitMs: Record<string, number> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Parses `--since`. A time without an offset is in UTC, like the timestamps. */
export function parseSince(text: string, nowMs: number): number {
  if (/^(\d+(\.\d+)?[smhd])+$/.test(text)) {
    const parts = [...text.matchAll(/([\d.]+)(\w)/g)].map(
      ([, count, unit = ""]) => Number(count) * (unitMs[unit] ?? 0),
    );
    return Math.max(0, Math.round(parts.reduce((time, part) => time - part, nowMs)));
  }
  const time = DateTime.fromISO(text.replace(" ", "T"), { zone: "utc" });
  if (/^\d{4}-/.test(text) && time.isValid) return Math.max(0, time.toMillis());
  throw new InvalidArgumentError(
    "it must be a duration such as 90s, 10m or 1h30m, or a time such as 2030-01-31T08:00Z",
  );
}

interface Flags {
  environment: string;
  follow?: boolean;
  lines?: number;
  since?: number;
  timestamps?: boolean;
  stream?: Stream;
  container?: string;
  previous?: boolean;
  run?: string;
  job?: boolean;
}

const print = (text: string): void => void process.stdout.write(text);
const warn = (text: string): void => void process.stderr.write(`${text}\n`);

async function logs(name: string, { environment, since, job, ...flags }: Flags): Promise<number> {
  // The reader has closed the pipe, as in `drover logs … | head`.
  process.stdout.on("error", () => process.exit(0));
  const lines = flags.lines ?? (since === undefined ? defaultLines : Infinity);
  const options: LogOptions = { ...flags, lines, sinceMs: since, follow: flags.follow ?? false };
  const onlyJobs = job === true || flags.run !== undefined;
  const printWorkload = (api: ClusterApi): Promise<boolean> => printWorkloadLog(api, name, onlyJobs, options);
  const succeeded =
    savedLogin(environment) && (onlyJobs || !isInfrastructure(name, environment, options))
      ? await withClusterApi(environment, printWorkload)
      : await withCluster(environment, async (cluster) =>
          onlyJobs
            ? printWorkload(cluster)
            : ((await printMachineLog(cluster, name, options)) ?? printWorkload(cluster)),
        );
  return succeeded ? 0 : exitCodes.failed;
}

/** Whether the name is a machine's or a service's, according to the environment file. */
function isInfrastructure(name: string, stack: string, options: LogOptions): boolean {
  const environment = stackEnvironment(stack);
  const isMachine = [...environment.core, ...environment.slaves].some(({ hostname }) => hostname === name);
  return isMachine || isMemberName(environment, name) || serviceLog(name, environment, options) !== undefined;
}

/** @returns undefined if the name is not a machine's or a service's */
async function printMachineLog(
  cluster: RunningCluster,
  name: string,
  options: LogOptions,
): Promise<boolean | undefined> {
  const environment = stackEnvironment(cluster.name);
  const service = serviceLog(name, environment, options);
  const candidates =
    service?.role === "slave" || isMemberName(environment, name)
      ? await allSlaves(cluster)
      : cluster.outputs.machines.filter(({ role }) => !service || role === service.role);
  const machines = candidates.filter(({ hostname }) => service || hostname === name);
  if (machines.length === 0) return undefined;
  const flag = (["previous", "stream", "container"] as const).find((key) => options[key] !== undefined);
  if (flag) throw new Error(`--${flag} applies only to ${flag === "container" ? "pods" : "apps and jobs"}`);
  const targets = machines.map((machine) => sshTarget(cluster.name, cluster.outputs, machine));
  return printFromMachines(targets, service?.command ?? machineLog(options), options.follow, print, warn);
}

async function printWorkloadLog(
  api: ClusterApi,
  name: string,
  onlyJobs: boolean,
  options: LogOptions,
): Promise<boolean> {
  const found = await findWorkload(api, name, onlyJobs);
  const subject = nameOf(found);
  if (found.kind === "group") throw new Error(`${subject} is a group. Name one of its apps`);
  if (found.kind !== "pod" && options.container !== undefined) throw new Error("--container applies only to pods");
  const printEntries = printer(options.timestamps);
  let isEmpty = true;
  const output: LogOutput = (entries) => {
    isEmpty &&= entries.every((entry) => "notice" in entry && entry.source === undefined);
    return printEntries(entries);
  };
  const read = found.kind === "job" ? jobLog : appLog;
  const { tasks, hasFailed, run }: JobLogResult = await read(api, found.id, options, output);
  if (tasks === 0 && run === undefined) {
    if (options.run !== undefined) warn(`${subject} has no run ${options.run}. Chronos remembers only the last ones`);
    else warn(`${subject} ${options.previous ? "has no previous task" : "has not started yet"}`);
  } else if (tasks > 0 && isEmpty && !hasFailed && options.lines > 0) {
    const isFiltered = options.sinceMs !== undefined || options.stream !== undefined;
    warn(`${subject} has written no ${isFiltered ? "such " : ""}output`);
  }
  return tasks > 0 && !hasFailed && !(options.follow && run && run.state !== "succeeded");
}
