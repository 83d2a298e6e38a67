import { jobClient, type ServiceClient } from "../service-client";
import type { LiveTables } from "./live-tables";
import { Poller } from "./poller";
import { type JobTotals, jobRow } from "./workload-rows";

/** Chronos emits no events, so it is polled. */
const everyMs = 800;

/** A job as `/v1/scheduler/jobs` lists it. */
export interface ChronosJob extends JobTotals {
  name: string;
  schedule?: string;
  parents?: string[];
  disabled: boolean;
  lastSuccess?: string;
  lastError?: string;
}

/** Keeps the jobs up to date. */
export class JobsWatch {
  private readonly poller: Poller;

  constructor(
    private readonly chronos: ServiceClient,
    private readonly tables: LiveTables,
  ) {
    this.poller = new Poller(() => this.read(), everyMs);
  }

  end(): void {
    this.poller.end();
  }

  private async read(): Promise<void> {
    const [jobs, statuses] = await Promise.all([
      this.chronos.json<ChronosJob[]>("/v1/scheduler/jobs"),
      jobClient(this.chronos).statuses(),
    ]);
    const byName = new Map(jobs.map((job) => [job.name, job]));
    this.tables.replace(
      "jobs",
      new Map(statuses.map((status) => [status.name, jobRow(status, byName.get(status.name))])),
    );
  }
}
