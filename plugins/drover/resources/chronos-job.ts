import { isDeepStrictEqual } from "node:util";
import { jobDefaults } from "@drover/lib/chronos/job-schema";
import { hasParents, routeFor } from "@drover/lib/chronos/model/job";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { HttpError } from "@drover/lib/http/reply";
import { type AskChronos, type ChronosPlacement, withChronos } from "@drover/lib/remote/chronos";
import { resealed } from "@drover/lib/sealed-secret";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { declaredIn, type Operation } from "../../../operations/operation";
import { areAllReplaced, notRemoved, sealed } from "../../../operations/workloads/definition";
import { type JobDefinition, type Variable, withJobVariables } from "../../../operations/workloads/job-definition";
import type { Failure, ResourceHandler } from "../server/resource";
import { isUnknown } from "../server/values";

export interface ChronosJobInputs {
  core: SshTarget[];
  placement: ChronosPlacement;
  definition: JobDefinition;
  /** Secret environment variables. */
  secrets: Record<string, string>;
  /** The key that encrypts them. Without one, as for upstream's Chronos image, they are sent unencrypted. */
  secretsKey?: string;
}

/** The fields that Chronos updates itself. */
const runtimeFields = ["successCount", "errorCount", "lastSuccess", "lastError", "errorsSinceLastSuccess", "schedule"];

/** The job as it is sent to Chronos. */
const withSecrets = ({ definition, secrets, secretsKey }: ChronosJobInputs) =>
  withJobVariables(resealed(definition, secretsKey), sealed(secrets, secretsKey));

/**
 * The job with Chronos's defaults.
 * @throws HttpError 400 when Chronos would reject it
 */
function complete(definition: JobDefinition): Record<string, unknown> {
  return { ...readJob(definition, jobDefaults) };
}

function failures({ definition, secrets }: ChronosJobInputs): Failure[] {
  try {
    complete(withJobVariables(definition, secrets));
    // Chronos would give such a job its default schedule, and run it at once.
    const lacksParents = definition.parents !== undefined && !hasParents(definition) && !definition.schedule;
    const reason = "parents: is empty, and the job has no schedule. Name a parent, or add a schedule";
    return lacksParents ? [{ property: "definition", reason }] : [];
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    return [{ property: "definition", reason: error.message }];
  }
}

/** The part of a schedule that runs do not change: the period of `R5/2026-01-01T00:00:00Z/PT1H`, or a cron expression. */
const interval = (schedule: unknown) => String(schedule ?? "").replace(/^R\d*\/[^/]*\//, "");

/** As {@link complete}, but accepts any time zone: earlier releases stored jobs with unknown ones. */
function comparable(job: JobDefinition): Record<string, unknown> {
  const scheduleTimeZone = hasParents(job) ? "" : (job.scheduleTimeZone ?? "");
  return { ...complete({ ...job, scheduleTimeZone: "" }), scheduleTimeZone };
}

/** The fields in which the cluster's job differs from its definition. */
function drifted(definition: JobDefinition, found: JobDefinition): string[] {
  const [wanted, current] = [comparable(definition), comparable(found)];
  const fields = Object.keys({ ...wanted, ...current }).filter(
    (key) => !runtimeFields.includes(key) && !isDeepStrictEqual(wanted[key], current[key]),
  );
  return interval(wanted.schedule) === interval(current.schedule) ? fields : [...fields, "schedule"];
}

/** Chronos answers 400 for a job that it does not have. */
const isMissing = (status: number, body: string) => status === 404 || (status >= 400 && body.includes("not found"));

/** Deletes a job, unless the update declares it under another key. */
async function remove(askChronos: AskChronos, { name }: JobDefinition, operation?: Operation): Promise<void> {
  if (declaredIn(operation).jobs.has(name)) return;
  const { status, body } = await askChronos("DELETE", `/v1/scheduler/job/${encodeURIComponent(name)}`);
  if (status >= 400 && !isMissing(status, body)) throw new Error(`Chronos did not delete the job ${name}: ${body}`);
}

async function post(
  { core, placement, ...inputs }: ChronosJobInputs,
  before?: JobDefinition,
  operation?: Operation,
): Promise<object> {
  const definition = withSecrets({ core, placement, ...inputs });
  await withChronos(core, placement, async (askChronos) => {
    const { status, body } = await askChronos("POST", `/v1/scheduler/${routeFor(definition)}`, definition);
    if (status >= 400) throw new Error(`Chronos rejected the job ${definition.name}: ${body}`);
    if (before && before.name !== definition.name) await remove(askChronos, before, operation);
  });
  return {};
}

/** A job on the cluster's Chronos. */
export const chronosJob: ResourceHandler<ChronosJobInputs, object> = {
  check: (_olds, news) => (isUnknown(news.definition) ? [] : failures(news)),
  changed: (olds, news) =>
    isUnknown(news.definition) ||
    !isDeepStrictEqual(withSecrets(olds), withSecrets(news)) ||
    olds.placement !== news.placement ||
    areAllReplaced(olds.core, news.core),
  create: (news) => post(news),
  update: async (olds, news, _progress, operation) =>
    isDeepStrictEqual(withSecrets(olds), withSecrets(news)) ? {} : post(news, olds.definition, operation),
  remove: ({ core, placement, definition }, _progress, operation) =>
    withChronos(core, placement, (askChronos) => remove(askChronos, definition, operation)).catch(
      notRemoved(definition.name),
    ),
  read: (olds) =>
    withChronos(olds.core, olds.placement, async (askChronos) => {
      const { status, body } = await askChronos("GET", `/v1/scheduler/job/${encodeURIComponent(olds.definition.name)}`);
      if (isMissing(status, body)) return undefined;
      if (status >= 400) throw new Error(`Chronos did not return the job ${olds.definition.name}: ${body}`);
      const found = JSON.parse(body) as JobDefinition & { environmentVariables: Variable[] };
      const fields = drifted(withSecrets(olds), found);
      if (fields.length === 0) return olds;
      const open = found.environmentVariables.filter(({ name }) => !(name in olds.secrets));
      const current: Record<string, unknown> = { ...found, environmentVariables: open };
      const definition = { ...olds.definition, ...Object.fromEntries(fields.map((key) => [key, current[key]])) };
      // Clearing the secrets forces the next update to post the job, whichever field drifted.
      return { ...olds, definition, secrets: {} };
    }),
};
