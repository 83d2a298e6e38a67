import { type JobStatus, type ResourceName, type RunStatus, type RunWait, stateOf } from "../chronos/job-status";
import { causeOfExit, exitMessage, type Reason, shortMessage, type Verdict, verdictFrom, wait } from "./reasons";

/** A job works unless its last run failed, its runs are stuck, or a run or a failed parent keeps the next from starting. */
export function jobVerdict(job: JobStatus, nowMs: number): Verdict {
  const disabled = job.disabled && !job.isDisabledByFailures;
  const { lastSuccess, lastError, current, ended, blocked, failedAncestor } = job;
  // Disabling a job is how an operator acknowledges its failure.
  if (disabled && current.length === 0) return verdictFrom("disabled", [], "stopped");
  const hasFailed =
    !disabled && lastError !== undefined && Date.parse(lastError) > (Date.parse(lastSuccess ?? "") || 0);
  const failed = ended.find(({ state, isRetried }) => state === "failed" && !isRetried);
  const blocking = blocked && wait("blocking-run", `run ${blocked.by} blocks the next run`, blocked.since, nowMs);
  const waits = current
    .flatMap((run) => runWait(run, nowMs) ?? [])
    .filter(({ cause }) => !(blocked && cause === "blocking-run"));
  const reasons = [
    // The queued runs of a concurrent job all wait for the same thing.
    ...waits.filter(({ text }, index) => waits.findIndex((other) => other.text === text) === index),
    blocking,
    pileUp(job, nowMs),
    failedAncestor && {
      cause: "dependency" as const,
      state: "waiting" as const,
      text: `it depends on ${failedAncestor.name}, whose last run failed`,
      since: failedAncestor.since,
    },
    hasFailed && failure("the last run failed", failed ?? {}, lastError),
  ];
  return verdictFrom(job.isDisabledByFailures ? "disabled after too many failures" : stateOf(job), reasons, "healthy");
}

/** The runs of a concurrent job may overlap, but this many do not normally start without one of them succeeding. */
const piledUpRuns = 3;

/** Nothing limits the runs of a concurrent job that hangs, unless it has a timeout. */
function pileUp({ current, ended: [last], lastSuccess, timeoutSeconds }: JobStatus, nowMs: number): Reason | undefined {
  if (timeoutSeconds !== undefined) return undefined;
  const starts = current
    .flatMap(({ state, startedAt }) => (state === "running" && startedAt ? startedAt : []))
    .filter((startedAt) => Date.parse(startedAt) >= (Date.parse(lastSuccess ?? "") || 0))
    .sort();
  const [oldest, since] = [starts[0], starts[piledUpRuns - 1]];
  if (oldest === undefined || since === undefined) return undefined;
  const usualMs =
    last?.state === "succeeded" && last.startedAt ? Date.parse(last.since) - Date.parse(last.startedAt) : 0;
  if (nowMs - Date.parse(oldest) <= 2 * usualMs) return undefined;
  const reason = wait("piled-up-runs", `its runs pile up: ${starts.length} have started and not ended`, since, nowMs);
  // A short burst of runs is normal.
  return reason.state === "waiting" ? reason : undefined;
}

/** The verdict on one attempt of a run. One that is running is healthy. */
export function runVerdict(run: RunStatus, nowMs: number): Verdict {
  const { state } = run;
  if (state === "failed") return verdictFrom(state, [failure("", run, undefined)], "failing");
  if (state === "running" || state === "succeeded") return verdictFrom(state, [runWait(run, nowMs)], "healthy");
  return verdictFrom(state, [runWait(run, nowMs)], state === "stopped" ? "stopped" : "starting");
}

function failure(prefix: string, run: Pick<RunStatus, "message" | "reason">, since: string | undefined): Reason {
  const message = exitMessage(run);
  const cause = run.reason === "REASON_MAX_COMPLETION_TIME_REACHED" ? "timeout" : causeOfExit(message);
  const text = [prefix, shortMessage(message)].filter(Boolean).join(": ") || "Mesos gave no reason";
  return { cause, state: "failing", text, ...(since && { since }) };
}

function runWait({ state, since, waitsFor }: RunStatus, nowMs: number): Reason | undefined {
  if (state === "starting") {
    const text = "waiting for its slave to start the task, which may have to pull the image or fetch its files";
    return wait("image-pull", text, since, nowMs);
  }
  if (state === "stopping") return wait("rollout", "waiting for its task to stop", since, nowMs);
  if (waitsFor) return waitFor(waitsFor, since, nowMs);
  return state === "queued" ? wait("resources", "waiting for an offer", since, nowMs) : undefined;
}

const units: Record<ResourceName, string> = { cpus: "cpus", mem: "MB of memory", disk: "MB of disk" };

function waitFor(what: RunWait, since: string, nowMs: number): Reason {
  switch (what.kind) {
    case "resources": {
      const lacking = what.short.map((name) => `${what.needs[name]} ${units[name]}`).join(" and ");
      if (!lacking) return wait("resources", "no slave has offered anything yet", since, nowMs);
      return { cause: "resources", state: "waiting", text: `no slave has ${lacking} free`, since };
    }
    case "constraints":
      return {
        cause: "resources",
        state: "waiting",
        text: `no slave meets its constraints (${what.constraints.join(", ")})`,
        since,
      };
    case "volume":
      return {
        cause: "volume",
        state: "waiting",
        text: `waiting for another task to release the block volume ${what.volumes.join(", ")}`,
        since,
      };
    case "retry":
      return { cause: "backoff", state: "waiting", text: `an attempt failed, and the next is at ${what.at}`, since };
    case "run":
      return wait("blocking-run", `waiting for run ${what.id} to end`, since, nowMs);
    case "report":
      // An async job may work for hours after its task has exited.
      return { cause: "rollout", state: "starting", text: "waiting for the job to report its result", since };
  }
}
