import type { JobRow } from "../../live/rows";
import { call } from "../api";
import type { Action } from "../components/action";
import { Ago, Since } from "../components/ago";
import { Badge } from "../components/badge";
import { ConfirmButton } from "../components/confirm-button";
import { IfCanWrite } from "../components/if-can-write";
import { lastRun } from "./job-status";
import { readSchedule } from "./schedule";

/** A job's schedule or parents, and its next run. */
export function Trigger({ job: { schedule, timeZone, parents, isDisabled, nextRun } }: { job: JobRow }) {
  if (!schedule) return <>after {parents.join(" and ")}</>;
  const { text, next: start } = readSchedule(schedule);
  const next = nextRun ?? start;
  return (
    <>
      {text === schedule ? <code>{text}</code> : text}
      {timeZone && ` (${timeZone})`}{" "}
      {next && !isDisabled && (
        <small>
          {Date.parse(next) < Date.now() ? "was due" : "next run"} <Ago time={next} />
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

const pathOf = (name: string) => `jobs/${encodeURIComponent(name)}`;

export function RunNow({ name, action }: { name: string; action: Action }) {
  const run = () => action.run(() => call("POST", `${pathOf(name)}/run`), `Queued a run of ${name}.`);
  return (
    <IfCanWrite>
      <button type="button" disabled={action.isRunning} onClick={run} aria-label={`Run now: ${name}`}>
        Run now
      </button>
    </IfCanWrite>
  );
}

/** Disables a job, or enables a disabled one. */
export function DisableSwitch({ job: { name, isDisabled }, action }: { job: JobRow; action: Action }) {
  const [verb, done] = isDisabled ? ["enable", "Job enabled."] : ["disable", "Job disabled. It starts no new runs."];
  return (
    <button type="button" onClick={() => action.run(() => call("POST", `${pathOf(name)}/${verb}`), done)}>
      {isDisabled ? "Enable" : "Disable"}
    </button>
  );
}

/** The runs that have not ended. Each button names its run, so that it cannot stop a later one. */
export function CurrentRuns({ job: { name, runs }, action }: { job: JobRow; action: Action }) {
  const stop = (run: string) =>
    action.run(() => call("POST", `${pathOf(name)}/stop?${new URLSearchParams({ run })}`), "Stopping the run.");
  return runs.map(({ id, state, since }) => (
    <div key={id} class="notice tone-info actions">
      <span>
        Run {id}: {state} <Since time={since} />
      </span>
      <IfCanWrite>
        {state !== "stopping" && (
          <ConfirmButton
            label="Stop"
            question={`Stop this run of ${name}?`}
            confirmLabel="Stop run"
            onConfirm={() => stop(id)}
          >
            It is not retried, and the jobs that depend on it do not start. Later runs start as scheduled.
          </ConfirmButton>
        )}
      </IfCanWrite>
    </div>
  ));
}
