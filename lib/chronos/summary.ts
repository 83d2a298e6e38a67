/** An entry of Chronos' `GET jobs/summary`. */
export interface JobSummary {
  name: string;
  /** "idle", "queued" or "2 running". */
  state: string;
  schedule?: string;
  parents?: string[];
  disabled: boolean;
  /** Present when a run is queued while others are running. */
  queued?: true;
}

/** An entry of `taskStatHistory` in `GET job/stat/<name>`, which lists the newest run first. */
export interface JobRun {
  taskId: string;
  slaveId: string;
  status: "Running" | "Success" | "Fail";
  /** Why the run failed, such as its exit code. */
  message?: string;
}

/** Why Chronos would drop a manual run of a job. It responds with 204 even then, as upstream does. */
export function whyDropped({ state, schedule, disabled, queued }: JobSummary, concurrent: boolean): string | undefined {
  if (disabled) {
    const cause = schedule?.startsWith("R0/") ? " because its schedule has no repetitions left" : "";
    return `the job is disabled${cause}. Post it with "disabled": false, then run it again`;
  }
  if (queued || state === "queued")
    return "a run is already queued. It is waiting for a slave with free resources, or for a block volume";
  if (state.endsWith("running") && !concurrent) {
    return 'the job is already running. Wait for it to finish, or set "concurrent": true';
  }
  return undefined;
}
