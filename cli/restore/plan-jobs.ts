import { jobLevels } from "@drover/lib/chronos/job-levels";
import { jobDefaults } from "@drover/lib/chronos/job-schema";
import { blockVolumesOf } from "@drover/lib/chronos/model/block-volumes";
import { isCron } from "@drover/lib/chronos/model/cron";
import { isScheduled, type Job, type ScheduledJob } from "@drover/lib/chronos/model/job";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { afterPost } from "@drover/lib/chronos/model/job-update";
import { jobView, listedJobView } from "@drover/lib/chronos/model/job-view";
import { noActivity } from "@drover/lib/chronos/model/run";
import { nextRunMs, withoutOverdueStarts, withStartedSchedule } from "@drover/lib/chronos/model/timetable";
import type { JobDefinition } from "../../operations/workloads/job-definition";
import { changedFields, type PlanInput, type RestoreStep } from "./definitions";
import { selectsJob } from "./selection";

export interface JobStep extends RestoreStep {
  job: string;
  /** The definition to post, before {@link withoutOverdueRuns}. */
  wanted?: JobDefinition;
}

/** What Chronos changes as a job runs. */
const progressFields = ["successCount", "errorCount", "errorsSinceLastSuccess", "lastSuccess", "lastError", "schedule"];

/** @throws HttpError if Chronos would reject the job */
function parse(definition: JobDefinition): Job {
  // Chronos lists both `fetch` and `uris`, and accepts only one of them.
  const hasFetch = Array.isArray(definition.fetch) && definition.fetch.length > 0;
  return readJob(hasFetch ? { ...definition, uris: [] } : definition, jobDefaults);
}

/** Accepts any time zone, because earlier releases stored jobs with unknown ones. */
function parseStored(definition: JobDefinition): Job {
  const job = parse({ ...definition, scheduleTimeZone: "" });
  return isScheduled(job) ? { ...job, scheduleTimeZone: String(definition.scheduleTimeZone ?? "") } : job;
}

export function volumesMountedByJob(definition: JobDefinition): string[] {
  return blockVolumesOf(parseStored(definition));
}

/** Whether the live schedule is the saved one, possibly after further runs. */
function continuesSchedule(live: Job | undefined, saved: Job, nowMs: number): live is ScheduledJob {
  if (!live || !isScheduled(live) || !isScheduled(saved)) return false;
  // Chronos keeps its stored timetable, and with it this marker, only if it recognizes the posted schedule.
  const marked = { ...live, nextRunMs: -1 };
  const { job } = afterPost({ job: marked, activity: noActivity }, saved, nowMs);
  return isScheduled(job) && job.nextRunMs === marked.nextRunMs;
}

const instant = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");

/**
 * Prepares a job so that posting it starts no run. A run that fell due after the backup has probably happened, and
 * repeating it could overwrite newer results.
 * @returns the definitions to post, in order, and a description of the skipped runs
 */
export function withoutOverdueRuns(
  wanted: JobDefinition,
  current: JobDefinition | undefined,
  nowMs: number,
): { posts: JobDefinition[]; skipped?: string } {
  const view = (job: Job) => jobView(job) as JobDefinition;
  const [saved, live] = [parseStored(wanted), current && parseStored(current)];
  if (!isScheduled(saved)) return { posts: [view(saved)] };
  const continues = continuesSchedule(live, saved, nowMs);
  const job = continues ? { ...saved, schedule: live.schedule } : saved;
  if (job.disabled || (continues && !live.disabled)) return { posts: [view(job)] };
  if (isCron(job.schedule)) {
    // Chronos remembers the run that a disabled job has missed for as long as its cron expression stays the same.
    const reset = continues ? [view({ ...job, disabled: true, schedule: "R0/2000-01-01T00:00:00Z/P1D" })] : [];
    return { posts: [...reset, view(job)] };
  }
  const started = withStartedSchedule(job, nowMs);
  const dueMs = nextRunMs(started, nowMs);
  if (dueMs === undefined || dueMs > nowMs) return { posts: [view(job)] };
  const moved = withoutOverdueStarts(started, nowMs);
  const nextMs = nextRunMs(moved, nowMs);
  const next = nextMs === undefined ? "no repetitions are left" : `the next run is at ${instant(nextMs)}`;
  return { posts: [view(moved)], skipped: `skips the runs due since ${instant(dueMs)}; ${next}` };
}

function parentsFirst(jobs: readonly JobDefinition[]): string[] {
  const { levels, blocked } = jobLevels(jobs, (job) => job);
  return [...levels.flat(), ...blocked].map(({ name }) => name);
}

/**
 * Plans jobs in the order in which to change them: parents are posted before their children and removed after them,
 * because a removed job passes its schedule on to its children. Jobs that cannot be restored are added to `problems`.
 */
export function planJobs(input: PlanInput, nowMs: number, problems: string[]): JobStep[] {
  const { saved, live, declared, selection, resealer } = input;
  const differences = (before: JobDefinition, after: JobDefinition): string[] => {
    const [a, b] = [parseStored(before), parseStored(after)];
    const fields = changedFields(resealer.comparable(listedJobView(a)), resealer.comparable(listedJobView(b)));
    const hasNewSchedule = (isScheduled(a) || isScheduled(b)) && !continuesSchedule(a, b, nowMs);
    // Chronos disables a job after its last run.
    const hasFinished = isScheduled(a) && nextRunMs(a, nowMs) === undefined;
    const ignored = [...progressFields, ...(hasFinished ? ["disabled"] : [])];
    return [...fields.filter((field) => !ignored.includes(field)), ...(hasNewSchedule ? ["schedule"] : [])];
  };

  const plan = (name: string): Omit<JobStep, "name" | "job"> | undefined => {
    const [before, backup, inFile] = [live, saved, declared].map(({ jobs }) => jobs.find((job) => job.name === name));
    if (inFile && before) {
      const differs = backup && differences(before, backup).length > 0;
      return differs ? { action: "keep", notes: ["differs from the backup, but drover:apps declares it"] } : undefined;
    }
    const source = inFile ?? backup;
    if (!source) {
      if (selection.prune) return { action: "remove", notes: ["not in the backup"] };
      return { action: "keep", notes: ["not in the backup; --prune removes it"] };
    }
    const fields = before ? differences(before, source) : [];
    if (before && fields.length === 0) return { action: "unchanged", notes: [] };
    const wanted = jobView(parse(inFile ?? resealer.reseal(source))) as JobDefinition;
    const { skipped } = withoutOverdueRuns(wanted, before, nowMs);
    const notes = [inFile ? "as the environment declares it" : fields.join(", "), skipped ?? ""].filter(Boolean);
    return { action: before ? "update" : "create", wanted, notes };
  };

  const isIn = (jobs: readonly JobDefinition[], name: string) => jobs.some((job) => job.name === name);
  const restored = [...saved.jobs, ...declared.jobs.filter(({ name }) => !isIn(saved.jobs, name))];
  const others = live.jobs.filter(({ name }) => !isIn(restored, name));
  const names = [...parentsFirst(restored), ...parentsFirst(others).reverse()];
  return names
    .filter((name) => selectsJob(selection, name))
    .flatMap((job) => {
      try {
        const step = plan(job);
        return step ? { ...step, job, name: `job:${job}` } : [];
      } catch (error) {
        problems.push(`job:${job}: ${(error as Error).message}`);
        return [];
      }
    });
}
