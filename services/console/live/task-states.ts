import type { VerdictState } from "@drover/lib/verdict/verdict";

/** The colour of a status. */
export type Tone = "good" | "warn" | "bad" | "neutral";

/** A status for display. */
export interface Status {
  label: string;
  tone: Tone;
}

export const verdictTones: Record<VerdictState, Tone> = {
  healthy: "good",
  stopped: "neutral",
  starting: "warn",
  waiting: "warn",
  failing: "bad",
};

const tones: Record<string, Tone> = {
  TASK_STAGING: "warn",
  TASK_STARTING: "warn",
  TASK_RUNNING: "good",
  TASK_KILLING: "warn",
  TASK_KILLED: "neutral",
  TASK_FINISHED: "neutral",
};

/** `TASK_GONE_BY_OPERATOR` becomes "gone by operator". States without a tone above are failures. */
export function describeState(state: string): Status {
  return { label: state.replace("TASK_", "").replaceAll("_", " ").toLowerCase(), tone: tones[state] ?? "bad" };
}

/** Whether a task in this state no longer runs, as far as Mesos knows. */
export function hasEnded(state: string): boolean {
  return !/^TASK_(STAGING|STARTING|RUNNING|KILLING|UNREACHABLE)$/.test(state);
}
