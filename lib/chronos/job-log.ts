import type { Dial } from "../http/tunnel";
import type { LogOptions, LogOutput, LogResult } from "../mesos/logs/entry";
import { type LogSources, readLogs } from "../mesos/logs/read-logs";
import { agentSandbox, executorDirectory } from "../mesos/sandbox";
import { taskName } from "../mesos/task-owner";
import { exitMessage } from "../verdict/reasons";
import { describeVerdict, verdictOf } from "../verdict/verdict";
import { attemptsOfRun, type ChronosClient, lastingId } from "./client";
import { attemptsOf, hasEnded, type JobStatus, type RunStatus } from "./job-status";

/** The part of the master's `/state-summary` that locates a run's sandbox. */
export interface MesosSummary {
  slaves: { id: string; hostname: string }[];
  frameworks: { id: string; name: string; active?: boolean }[];
}

/** What reading a job's output needs of a cluster. */
export interface JobLogAccess {
  chronos: ChronosClient;
  mesosSummary(): Promise<MesosSummary>;
  dial: Dial;
  machineName(host: string): string;
}

export interface JobLogResult extends LogResult {
  /** The run's last attempt. Undefined if the job has no such run. */
  run?: RunStatus;
}

class DroppedRunError extends Error {}

/** Chronos may have no leader for this long before following gives up. */
const maxOutageMs = 120_000;

/** A wait is reported only if it lasts, since every run is queued and started briefly. */
const quietWaitMs = 3_000;

/**
 * Reads the output of one run of a job, with all its attempts: the run in `options.run`, or else {@link runToRead}.
 * Following ends with that run. Notices report its waits and its result.
 */
export async function readJobLog(
  access: JobLogAccess,
  name: string,
  options: LogOptions,
  output: LogOutput,
): Promise<JobLogResult> {
  const initial = await access.chronos.status(name);
  const id = options.run ?? runToRead(initial, options);
  if (id === undefined || attemptsOfRun(initial, id).length === 0) return { tasks: 0, hasFailed: false };
  const sandboxes = new RunSandboxes(access);
  let status: JobStatus | undefined = initial;
  let run: RunStatus | undefined;
  let reachedAtMs = Date.now();
  const reported = new Set<string>();
  const report = async (notice: string, key = notice): Promise<void> => {
    if (!reported.has(key)) await output([{ notice }]);
    reported.add(key);
  };
  /** When the run was first seen in its state. An earlier release does not report that. */
  let entered = { state: "", atMs: 0 };

  const findTasks = async (): Promise<LogSources> => {
    status ??= await access.chronos.status(name).catch((error: Error & { status?: number }) => {
      throw error.status === 400 ? new DroppedRunError(`${name} was removed before its run ended`) : error;
    });
    const attempts = attemptsOfRun(status, id);
    status = undefined;
    run = attempts.at(-1);
    if (run === undefined || run.isRetried) {
      throw new DroppedRunError(
        `the run of ${name} was dropped, because the job was disabled, replaced or ran too often since`,
      );
    }
    if (entered.state !== run.state) entered = { state: run.state, atMs: Date.now() };
    const isWaiting = run.state === "queued" || run.state === "starting";
    if (options.follow && isWaiting && Date.now() - entered.atMs >= quietWaitMs) {
      await report(`${name} ${describeRun(run)}`, `${run.attempt} ${run.state} ${run.waitsFor?.kind}`);
    }
    const tasks: LogSources["tasks"] = [];
    for (const attempt of attempts) {
      const source = await sandboxes.of(attempt);
      const epilogue = attempt.isRetried ? `${describeRun(attempt)}. It is retried` : undefined;
      if (typeof source === "string") await report(`the output is unavailable, because ${source}`);
      else if (source) tasks.push({ ...source, hasEnded: hasEnded(attempt), epilogue });
    }
    reachedAtMs = Date.now();
    return { tasks, isOpen: !hasEnded(run) };
  };
  const isTransient = (error: unknown): boolean => isOutage(error) && Date.now() - reachedAtMs < maxOutageMs;
  const result = await readLogs(findTasks, options, output, isTransient);
  if (run && !options.signal?.aborted) {
    const source = await sandboxes.of(run);
    await output([{ notice: `${typeof source === "object" ? source.name : name} ${describeRun(run)}` }]);
  }
  const [newest] = attemptsOf(initial);
  if (newest && newest.id !== run?.id && !options.follow && !options.previous && options.run === undefined) {
    await output([{ notice: `a newer run ${describeRun(newest)}` }]);
  }
  return { ...result, run };
}

/** Whether a request failed because Chronos or the way to it is down, and not because of what it asked. */
function isOutage(error: unknown): boolean {
  return !(error instanceof DroppedRunError) && ((error as { status?: number }).status ?? 500) >= 500;
}

/** Completes "the run …": `succeeded`, `failed: Command exited with status 3`, `is queued: …`. */
export function describeRun(run: RunStatus): string {
  if (run.state === "stopped") return run.agentId === undefined ? "was stopped before it started" : "was stopped";
  if (run.state === "succeeded") return "succeeded";
  if (run.state === "failed") return run.message ? `failed: ${exitMessage(run)}` : "failed";
  return `is ${describeVerdict(verdictOf(run))}`;
}

/** Following takes the newest run, even if it is still queued. Otherwise runs that were never launched are skipped. */
export function runToRead(status: JobStatus, { follow, previous }: LogOptions): string | undefined {
  const attempts = attemptsOf(status);
  const launched = [...new Set(attempts.filter(({ agentId }) => agentId !== undefined).map(({ id }) => id))];
  const newest = attempts[0] && lastingId(status, attempts[0]);
  if (previous) return launched[1];
  return follow ? newest : (launched[0] ?? newest);
}

/** Locates the sandboxes of a run's attempts. */
class RunSandboxes {
  private summary: MesosSummary | undefined;
  private readonly asked = new Set<string>();

  constructor(private readonly access: JobLogAccess) {}

  /** @returns undefined for an attempt that was never launched, or a string that says why there is no sandbox */
  async of({ taskId, agentId }: RunStatus): Promise<LogSources["tasks"][number] | string | undefined> {
    if (agentId === undefined) return undefined;
    // The slave may have joined since the last request.
    if (this.summary === undefined || !this.asked.has(agentId)) this.summary = await this.access.mesosSummary();
    this.asked.add(agentId);
    const host = this.summary.slaves.find(({ id }) => id === agentId)?.hostname;
    const frameworks = this.summary.frameworks.filter((framework) => /chronos/i.test(framework.name));
    const frameworkId = (frameworks.find(({ active }) => active) ?? frameworks[0])?.id;
    if (host === undefined) return "the run's slave has left the cluster";
    if (frameworkId === undefined) return "Chronos is not registered with Mesos";
    const sandbox = agentSandbox(this.access.dial, host, executorDirectory(frameworkId, taskId));
    return { taskId, name: taskName(taskId, this.access.machineName(host)), sandbox };
  }
}
