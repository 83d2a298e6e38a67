/** From best to worst. */
export const verdictStates = ["healthy", "stopped", "starting", "waiting", "failing"] as const;

/**
 * - `stopped`: no instances are requested, or the job is disabled.
 * - `starting`: not working yet, but no wait is unusually long.
 * - `waiting`: stuck until something changes.
 */
export type VerdictState = (typeof verdictStates)[number];

export type Cause =
  | "crash"
  | "out-of-memory"
  | "disk-limit"
  | "timeout"
  | "health-check"
  | "unreachable"
  | "image-pull"
  | "readiness"
  | "dependency"
  | "resources"
  | "quota"
  | "volume"
  | "backoff"
  | "rollout"
  | "outdated"
  | "route"
  | "blocking-run"
  | "piled-up-runs";

/** One thing that keeps a workload from working. */
export interface Reason {
  cause: Cause;
  /** The workload's state if this were the only reason. */
  state: Exclude<VerdictState, "healthy" | "stopped">;
  /** One line, without a duration. */
  text: string;
  /** ISO 8601. */
  since?: string;
  /** A task has exited, and its log may say why. */
  isExit?: true;
}

export interface Verdict {
  state: VerdictState;
  /** "1 of 2 healthy". */
  summary: string;
  reasons: Reason[];
  /** When the oldest reason began. ISO 8601. */
  since?: string;
  /** The number of tasks that have exited in the current run of failures. */
  restarts?: number;
}

/** A wait that is part of every start counts as stuck after this long. */
const normalWaitMs = 30_000;

/** A wait that is normal at first, such as an image pull. */
export function wait(cause: Cause, text: string, since: string | undefined, nowMs: number): Reason {
  const isLong = since !== undefined && nowMs - Date.parse(since) >= normalWaitMs;
  return { cause, state: isLong ? "waiting" : "starting", text, ...(since && { since }) };
}

/** The verdict with the worst state of its reasons. @param least the state without any reason */
export function verdictFrom(
  summary: string,
  found: readonly (Reason | false | undefined)[],
  least: VerdictState,
): Verdict {
  const reasons = found.filter((reason) => typeof reason === "object");
  const states = [least, ...reasons.map(({ state }) => state)];
  const [since] = reasons.flatMap((reason) => reason.since ?? []).sort();
  const state = verdictStates.findLast((each) => states.includes(each)) ?? least;
  return { state, summary, reasons, ...(since && { since }) };
}

const maxMessageLength = 200;

/** A failure's message on one short line. Docker's messages are long, and end with the cause. */
export function shortMessage(message: string): string {
  const line = message.replace(/[\s\p{Cc}]+/gu, " ").trim();
  return line.length > maxMessageLength ? `${line.slice(0, 70)} … ${line.slice(73 - maxMessageLength)}` : line;
}

const diskLimit = /out of disk space|disk usage .* exceeds/i;

/**
 * The message of a task's last status, with the cause that Mesos gives only as a reason code.
 * @param limits in MB
 */
export function exitMessage(
  { message = "", reason }: { message?: string; reason?: string },
  limits: { mem?: number; disk?: number } = {},
): string {
  const explained = (cause: string): string => (message === "" ? cause : `${message}: ${cause}`);
  const limit = (name: string, mb: number | undefined): string => (mb ? ` (${name} limit: ${mb} MB)` : "");
  if (reason === "REASON_CONTAINER_LIMITATION_MEMORY" && !/memory limit/i.test(message))
    return explained(`out of memory${limit("memory", limits.mem)}`);
  if (reason === "REASON_CONTAINER_LIMITATION_DISK" && !diskLimit.test(message))
    return explained(`out of disk space${limit("disk", limits.disk)}`);
  // The agent gives up on a launch that has not produced an executor, and reports only that it discarded it.
  if (reason === "REASON_EXECUTOR_REGISTRATION_TIMEOUT" || /\bdiscarded\b/.test(message))
    return `${launchTimedOut}${message && ` (${message})`}`;
  return message;
}

export const launchTimedOut = "did not start in time, because pulling its image or fetching its files took too long";
export const startTimedOut = "did not start in time, although its slave had everything downloaded";

/** Marathon's format of a failure has no field for Mesos's reason code, so {@link exitMessage} puts it in the text. */
const exitCauses: [Cause, RegExp][] = [
  ["out-of-memory", /out of memory|memory limit/i],
  ["disk-limit", diskLimit],
  ["health-check", /health check.* failed/],
  ["image-pull", /\bpull(ing)?\b/i],
  ["timeout", /did not start in time/],
];

export function causeOfExit(message: string): Cause {
  return exitCauses.find(([, pattern]) => pattern.test(message))?.[0] ?? "crash";
}
