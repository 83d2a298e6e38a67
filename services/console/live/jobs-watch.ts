import type { ServiceClient } from "../service-client";
import type { LiveTables } from "./live-tables";
import { Poller } from "./poller";
import type { JobRow } from "./rows";

/** Chronos emits no events, so it is polled. */
const everyMs = 800;

/** A job as `/v1/scheduler/jobs` lists it. */
export interface ChronosJob {
  name: string;
  schedule?: string;
  scheduleTimeZone?: string;
  parents?: string[];
  disabled: boolean;
  successCount: number;
  errorCount: number;
  lastSuccess?: string;
  lastError?: string;
}

interface Summary {
  name: string;
  state: string;
  /** Only for cron schedules. */
  nextRun?: string;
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
    const [jobs, { jobs: summaries }] = await Promise.all([
      this.chronos.json<ChronosJob[]>("/v1/scheduler/jobs"),
      this.chronos.json<{ jobs: Summary[] }>("/v1/scheduler/jobs/summary"),
    ]);
    const summaryOf = new Map(summaries.map((summary) => [summary.name, summary]));
    this.tables.replace("jobs", new Map(jobs.map((job) => [job.name, jobRow(job, summaryOf.get(job.name))])));
  }
}

function jobRow(job: ChronosJob, summary: Summary | undefined): JobRow {
  return {
    name: job.name,
    schedule: job.schedule || undefined,
    timeZone: job.scheduleTimeZone || undefined,
    nextRun: summary?.nextRun,
    parents: job.parents ?? [],
    state: summary?.state ?? "idle",
    isDisabled: job.disabled,
    successes: job.successCount,
    failures: job.errorCount,
    lastSuccess: job.lastSuccess || undefined,
    lastFailure: job.lastError || undefined,
  };
}
