import type { JobRow } from "../../live/rows";
import { call } from "../api";
import type { Action } from "../components/action";
import { Ago } from "../components/ago";
import { Badge } from "../components/badge";
import { IfCanWrite } from "../components/if-can-write";
import { lastRun } from "./job-status";
import { readSchedule } from "./schedule";

/** A job's schedule or parents, and its next run. */
export function Trigger({ job: { schedule, timeZone, parents, isDisabled, nextRun } }: { job: JobRow }) {
  if (!schedule) return <>after {parents.join(" and ")}</>;
  const { text, next = nextRun } = readSchedule(schedule);
  return (
    <>
      {text === schedule ? <code>{text}</code> : text}
      {timeZone && ` (${timeZone})`}{" "}
      {next && !isDisabled && (
        <small>
          next run <Ago time={next} />
        </small>
      )}
    </>
  );
}

export function LastRun({ job }: { job: JobRow }) {
  const run = lastRun(job);
  if (!run) return <span class="hint">never</span>;
  return (
    <>
      {run.hasFailed ? <Badge label="failed" tone="bad" /> : <Badge label="succeeded" tone="good" />}{" "}
      <small>
        <Ago time={run.time} />
      </small>
    </>
  );
}

export function RunNow({ name, action }: { name: string; action: Action }) {
  const run = () => action.run(() => call("POST", `jobs/${encodeURIComponent(name)}/run`), `Queued a run of ${name}.`);
  return (
    <IfCanWrite>
      <button type="button" disabled={action.isRunning} onClick={run} aria-label={`Run now: ${name}`}>
        Run now
      </button>
    </IfCanWrite>
  );
}
