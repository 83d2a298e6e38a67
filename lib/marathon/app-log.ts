import type { LogOptions, LogOutput, LogResult } from "../mesos/logs/entry";
import { type LogSource, type LogSources, readLogs } from "../mesos/logs/read-logs";
import { agentSandbox, type TaskLocation, taskDirectory } from "../mesos/sandbox";
import { taskName } from "../mesos/task-owner";
import { isSettled, verdictOf } from "../verdict/verdict";
import type { MarathonAccess } from "./client";
import { isTransient } from "./error";
import type { Pod } from "./pod-types";
import { findService } from "./read-services";
import { containersOf, currentFailure, type Service } from "./services";
import type { TaskFailure } from "./types";

/** A task that exited this recently is shown in addition to its replacement, which may not have written anything yet. */
const recentMs = 60_000;

/** The end of a pod's task id: `.<container>.<incarnation>`. */
const containerPart = /\.[^.]+(\.\d+)$/;

/**
 * Reads the output of an app's instances, or of a pod's containers. For a failing one, this includes the last instance
 * that exited. Following ends when it is removed.
 * @throws Error if `options.container` is not one of the pod's
 */
export async function readAppLog(
  cluster: MarathonAccess,
  id: string,
  options: LogOptions,
  output: LogOutput,
): Promise<LogResult> {
  const { frameworkId = "" } = await cluster.marathon.info();
  const sourceOf = ({ taskId, host, name }: TaskLocation & { name?: string }): LogSource => ({
    taskId,
    name: `${taskName(taskId, cluster.machineName(host))}${name === undefined ? "" : `/${name}`}`,
    sandbox: agentSandbox(cluster.link.dial, host, taskDirectory(frameworkId, taskId)),
  });
  /** The tasks that had exited before reading began. */
  let earlier: Set<string> | undefined;

  const findTasks = async (): Promise<LogSources> => {
    const service = await findService(cluster.marathon, id);
    if (!service) return { tasks: [], isOpen: false };
    const names = wantedContainers(service, options.container);
    const running = containersOf(service).filter(({ name }) => !options.previous && (!name || names?.includes(name)));
    const { failureHistory, lastTaskFailure, instances } = service;
    const exits = [...(failureHistory?.recent ?? []), ...(lastTaskFailure ? [lastTaskFailure] : [])];
    // A task may start and exit between two polls.
    const exited = earlier
      ? exits.filter(({ taskId }) => !earlier?.has(taskId)).reverse()
      : pastExits(exits, running.length === 0 ? exits[0] : relevantFailure(service), options);
    if (!earlier && mayOmitInstances(service, options)) {
      const notice = `instances that were stopped or replaced in this period are not included, except the last that failed. The console lists them as ended tasks`;
      await output([{ notice }]);
    }
    if (!earlier && options.follow && !options.previous && running.length === 0 && instances > 0) {
      await output([{ notice: `waiting for an instance of ${id.slice(1)} to start` }]);
    }
    earlier ??= new Set(exits.map(({ taskId }) => taskId));
    const tasks = new Map(running.map((task) => [task.taskId, sourceOf(task)]));
    const ended = exited.flatMap(({ taskId: exitedId, host, timestamp, message, state }) =>
      (names ?? [undefined]).flatMap((name) => {
        const taskId = name === undefined ? exitedId : exitedId.replace(containerPart, `.${name}$1`);
        const epilogue = taskId === exitedId ? `exited at ${timestamp}: ${message || state}` : undefined;
        // The other containers of a pod's instance may still be stopping.
        if (!epilogue && tasks.has(taskId)) return [];
        return [[taskId, { ...sourceOf({ taskId, host, name }), hasEnded: true, epilogue }] as const];
      }),
    );
    // Those that exited come first, and replace their entries among the running ones.
    return { tasks: [...new Map([...ended, ...tasks, ...ended]).values()], isOpen: instances > 0 || exits.length > 0 };
  };
  return readLogs(findTasks, { ...options, follow: options.follow && !options.previous }, output, isTransient);
}

/** The names of a pod's containers that are to be read. Undefined for an app. */
function wantedContainers({ id, pod }: Service, wanted: string | undefined): string[] | undefined {
  const names = (pod?.spec as Pod | undefined)?.containers.map(({ name }) => name);
  if (wanted === undefined) return names;
  if (names === undefined) throw new Error(`${id.slice(1)} is an app, and only pods have named containers`);
  if (!names.includes(wanted)) throw new Error(`${id.slice(1)} has no container ${wanted}. It has ${names.join(", ")}`);
  return [wanted];
}

/** The exits to show at first, oldest first: the last relevant one, and all that Marathon remembers since `sinceMs`. */
function pastExits(exits: TaskFailure[], last: TaskFailure | undefined, options: LogOptions): TaskFailure[] {
  const { sinceMs = Infinity, previous } = options;
  const since = previous ? [] : exits.filter(({ timestamp }) => Date.parse(timestamp) >= sinceMs).reverse();
  return last ? [...since, last] : since;
}

/** Marathon forgets the instances that it stops. A change or a start within the period suggests that there were some. */
function mayOmitInstances({ version, tasks = [] }: Service, { sinceMs, previous, resume }: LogOptions): boolean {
  if (sinceMs === undefined || previous || resume) return false;
  return [version, ...tasks.map(({ stagedAt }) => stagedAt)].some((time) => Date.parse(time) >= sinceMs);
}

/** The last failure, if it is recent or the workload has not recovered. */
function relevantFailure(service: Service): TaskFailure | undefined {
  const failure = currentFailure(service);
  const isRecent = failure !== undefined && Date.now() - Date.parse(failure.timestamp) < recentMs;
  return isRecent || !isSettled(verdictOf(service)) ? failure : undefined;
}
