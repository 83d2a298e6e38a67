import type { JobDefaults } from "@drover/lib/chronos/job-schema";
import { requirementFailed, unknownJob } from "@drover/lib/chronos/model/bad-request";
import { isScheduled, type Job, lastState, parentsOf } from "@drover/lib/chronos/model/job";
import { readDependentJob, readScheduledJob } from "@drover/lib/chronos/model/job-request";
import { jobView, listedJobView } from "@drover/lib/chronos/model/job-view";
import { currentState, type JobRecord } from "@drover/lib/chronos/model/run";
import { parseTaskId } from "@drover/lib/chronos/model/task-id";
import { HttpError, json, text } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { isSealed, unseal } from "@drover/lib/sealed-secret";
import { type JobActions, jobActions } from "../leader/job-actions";
import type { Leader } from "../leader/leader";
import { done } from "./replies";
import { jobStatistics } from "./statistics-view";
import { briefly, jobStatus } from "./status-view";

export interface JobRoutesOptions {
  leaderOf: () => Leader;
  defaults: JobDefaults;
  /** `--secrets_key` */
  secretsKey: string | undefined;
  historyLimit: number;
}

/** Adds the job routes under one base path. @param isLegacy also accepts PUT where 3.x requires POST, as 2.x does */
export function addJobRoutes(router: Router, base: string, isLegacy: boolean, options: JobRoutesOptions): void {
  const { leaderOf, defaults, secretsKey, historyLimit } = options;
  const actions = (): JobActions => jobActions(leaderOf(), historyLimit);
  const put = async (job: Job) => {
    assertUnsealable(job, secretsKey);
    await actions().put(job);
    return done;
  };
  const findJob = (context: Context): JobRecord => {
    const { name = "" } = context.params;
    const record = leaderOf().registry.get(name);
    if (record === undefined) throw unknownJob(name);
    return record;
  };
  const setDisabled = async (context: Context, disabled: boolean) => {
    await actions().setDisabled(findJob(context).job.name, disabled);
    return done;
  };
  for (const method of isLegacy ? ["POST", "PUT"] : ["POST"]) {
    router
      .on(method, `${base}/iso8601`, async (context) => {
        return put(readScheduledJob(await jsonBody(context), defaults));
      })
      .on(method, `${base}/dependency`, async (context) => {
        return put(readDependentJob(await jsonBody(context), defaults));
      });
  }
  router
    .on("GET", `${base}/jobs`, () =>
      json(
        leaderOf()
          .registry.all()
          .map(({ job }) => listedJobView(job)),
      ),
    )
    .on("GET", `${base}/jobs/summary`, () => json({ jobs: leaderOf().registry.all().map(summary) }))
    .on("GET", `${base}/jobs/status`, () => {
      const { registry, launcher } = leaderOf();
      const inUse = registry.volumesInUse();
      return json({ jobs: registry.all().map((record) => briefly(jobStatus(record, inUse, { registry, launcher }))) });
    })
    .on("GET", `${base}/job/status/:name`, (context) =>
      json(jobStatus(findJob(context), leaderOf().registry.volumesInUse(), leaderOf())),
    )
    .on("POST", `${base}/job/run/:name`, async (context) =>
      json({ id: await actions().start(findJob(context).job.name, argumentsOf(context)) }),
    )
    .on("POST", `${base}/job/stop/:name`, async (context) =>
      json({ ids: await actions().stop(findJob(context).job.name, context.query.get("run") ?? undefined) }),
    )
    .on("POST", `${base}/job/disable/:name`, (context) => setDisabled(context, true))
    .on("POST", `${base}/job/enable/:name`, (context) => setDisabled(context, false))
    .on("GET", `${base}/jobs/search`, ({ query }) => json(search(leaderOf().registry.all(), query)))
    .on("GET", `${base}/job/stat/:name`, (context) => json(jobStatistics(findJob(context), leaderOf().statistics)))
    .on("PUT", `${base}/job/success/:name`, async ({ params: { name = "" } }) => {
      const isKnown = await actions().markSuccess(name);
      return text(`marked job ${name} as successful: ${isKnown}`);
    })
    .on("POST", `${base}/job/:name/task/:taskId/progress`, async (context) => {
      const { job } = findJob(context);
      const { taskId = "" } = context.params;
      const body = await jsonBody(context);
      if (parseTaskId(taskId) === undefined) throw requirementFailed(`Invalid task id format ${taskId}`);
      if (!job.dataProcessingJobType) {
        throw requirementFailed(`JobSchedule '${job.name}' is not enabled to track data`);
      }
      await actions().addProgress(job.name, taskId, readProgress(body));
      return done;
    })
    .on("GET", `${base}/job/:name`, (context) => json(jobView(findJob(context).job)))
    .on("PUT", `${base}/job/:name`, async (context) => {
      await actions().runNow(findJob(context).job.name, argumentsOf(context));
      return done;
    })
    .on("DELETE", `${base}/job/:name`, async (context) => {
      await actions().remove(findJob(context).job.name);
      return done;
    });
}

function argumentsOf({ query }: Context): string | undefined {
  return query.get("arguments")?.trim() || undefined;
}

/** @throws HttpError 415 unless the content type is JSON */
export async function jsonBody({ request, body }: Context): Promise<Buffer> {
  const type = (request.headers["content-type"] ?? "").split(";")[0]?.trim().toLowerCase() ?? "";
  if (!/^(application|text)\/([\w.-]+\+)?json$/.test(type)) {
    throw new HttpError(415, `send application/json, not '${type || "application/octet-stream"}'`);
  }
  return body();
}

/** @throws HttpError 400 for a sealed variable that this cluster cannot decrypt */
function assertUnsealable({ environmentVariables }: Job, key: string | undefined): void {
  const cannotUnseal = (text: string) => key === undefined || unseal(key, text) === undefined;
  const invalid = environmentVariables.find(({ value }) => isSealed(value) && cannotUnseal(value));
  if (invalid === undefined) return;
  const hint = "a sealed value must come from POST /v2/secrets of this cluster's Marathon";
  throw requirementFailed(`environmentVariables ${invalid.name}: ${hint}`);
}

function summary({ job, activity }: JobRecord) {
  return {
    name: job.name,
    status: lastState(job),
    state: currentState(activity),
    schedule: isScheduled(job) ? job.schedule : "",
    parents: parentsOf(job),
    disabled: job.disabled,
    // `state` shows only the running tasks of a concurrent job.
    ...(activity.queued && activity.active.length > 0 ? { queued: true } : {}),
    // An ISO 8601 schedule contains its next run time; a cron expression does not.
    ...(isScheduled(job) && job.nextRunMs !== undefined ? { nextRun: new Date(job.nextRunMs).toISOString() } : {}),
  };
}

/** A job matches if it contains both `name` and `command`, or contains `any` in either field. */
function search(records: readonly JobRecord[], query: URLSearchParams) {
  const wanted = (key: string) => query.get(key)?.toLowerCase() ?? "";
  const [name, command, any] = [wanted("name"), wanted("command"), wanted("any")];
  const has = (text: string, part: string) => text.toLowerCase().includes(part);
  const found = records.filter(
    ({ job }) =>
      (has(job.name, name) && has(job.command, command)) ||
      (any !== "" && (has(job.name, any) || has(job.command, any))),
  );
  const offset = Math.max(0, wholeNumber(query, "offset", 0));
  return found.slice(offset, offset + Math.max(0, wholeNumber(query, "limit", 10))).map(({ job }) => jobView(job));
}

/** @throws HttpError 404, as upstream's web framework does for an invalid parameter */
function wholeNumber(query: URLSearchParams, key: string, initial: number): number {
  const text = query.get(key);
  if (text === null || text === "") return initial;
  if (!/^-?\d{1,9}$/.test(text)) throw new HttpError(404, `${key}: '${text}' is not an integer`);
  return Number(text);
}

function readProgress(body: Buffer): number {
  let added: unknown;
  try {
    added =
      (JSON.parse(body.toString("utf8")) as { numAdditionalElementsProcessed?: unknown } | null)
        ?.numAdditionalElementsProcessed ?? 0;
  } catch (error) {
    throw new HttpError(400, `com.fasterxml.jackson.core.JsonParseException: ${(error as Error).message}`);
  }
  if (typeof added !== "number" || !Number.isSafeInteger(added) || added < 0) {
    throw requirementFailed(`numAdditionalElementsProcessed (${String(added)}) is not positive`);
  }
  return added;
}
