import type { EventRow } from "../live/rows";
import { describeState, hasEnded } from "../live/task-states";
import { type AgentTask, fromAgent, imageOf, timeOf } from "./mesos-task";
import type { TimelineStep } from "./task-row";

/** What a task's framework knows about it. */
export interface Milestones {
  stagedAt?: string;
  startedAt?: string;
  /** False until the task passes its readiness check. */
  ready?: boolean;
}

/**
 * The steps of a task's life, in order. Mesos records neither the launch nor the pull, so they are derived: the agent
 * pulls a Docker task's image before TASK_STARTING, and a pod's executor pulls it between that and TASK_RUNNING.
 * @param events the task's entries in the event log, oldest first
 */
export function timelineOf(task: AgentTask, known: Milestones, events: readonly EventRow[]): TimelineStep[] {
  const { container, state, reason, endedAt } = fromAgent(task);
  const statuses = task.statuses ?? [];
  // Each health report overwrites the time of TASK_RUNNING in Mesos, so the event's time comes first.
  const reached = (wanted: string) =>
    events.find(({ taskState }) => taskState === wanted)?.time ??
    timeOf(statuses.find((each) => each.state === wanted));
  const stagedAt = known.stagedAt ?? events.find((event) => event.stagedAt)?.stagedAt;
  const startingAt = reached("TASK_STARTING");
  const running = reached("TASK_RUNNING");
  const runningAt = running && (known.startedAt ?? running);
  const killingAt = reached("TASK_KILLING");

  const image = imageOf(task);
  const pull = `Pulling the image ${image}, unless it is cached`;
  const phase = (text: string, time: string | undefined, next: string | undefined): TimelineStep => {
    const until = next ?? endedAt;
    return until || hasEnded(state)
      ? { text, time, until, tone: "neutral" }
      : { text, time, isOngoing: true, tone: "warn" };
  };
  const start = [
    phase(image && !container ? pull : "Preparing the sandbox", stagedAt, startingAt ?? runningAt),
    ...(startingAt ? [phase(image && container ? pull : "Starting", startingAt, runningAt)] : []),
  ];
  const later: TimelineStep[] = [
    ...events.flatMap(({ taskState, time, text, isBad }) =>
      taskState ? [] : [{ time, text, tone: isBad ? "bad" : "good" } as const],
    ),
    ...(killingAt ? [phase("Stopping", killingAt, undefined)] : []),
  ].sort((a, b) => (a.time ?? "").localeCompare(b.time ?? ""));
  const { label, tone } = describeState(state);
  return [
    ...start,
    ...(runningAt ? [{ ...phase("Running", runningAt, killingAt), tone: "good" as const }] : []),
    ...later,
    ...(known.ready === false && state === "TASK_RUNNING"
      ? [phase("Waiting for its readiness check", runningAt, undefined)]
      : []),
    ...(hasEnded(state) ? [{ time: endedAt, text: `Task ${label}${reason ? `: ${reason}` : ""}`, tone }] : []),
  ];
}
