import { confinementViolations, type HostAccess } from "../../framework/confinement";
import { HttpError } from "../../http/reply";
import { withoutNulls } from "../../marathon/model/json-shape";
import { nearest } from "../../nearest";
import { type JobDefaults, jobSchema, type PostedJob } from "../job-schema";
import { requirementFailed } from "./bad-request";
import { cronProblem, isCron } from "./cron";
import { type DependentJob, hasParents, type Job, type ScheduledJob } from "./job";
import { earliestStart, parseSchedule, withPaddedStart } from "./schedule";
import { findZone } from "./time-zone";

/** A job whose name does not fit in a URL could never be deleted. */
const maxNameLength = 1000;

/** Longer than any time zone name; bounds the search for a similar one. */
const maxZoneLength = 64;

const scheduleHint =
  "Use a repeating interval such as R/2030-01-01T03:00:00Z/P1D, or a cron expression such as 0 3 * * *";

/** Upstream's default for a job without a schedule or parents. */
const defaultSchedule = "R1//PT24H";

/** Reads a job as its route would. @throws HttpError 400 */
export function readJob(job: object, defaults: JobDefaults): Job {
  return (hasParents(job) ? readDependentJob : readScheduledJob)(Buffer.from(JSON.stringify(job)), defaults);
}

/** Reads the body of `POST iso8601`. @throws HttpError 400 */
export function readScheduledJob(body: Buffer, defaults: JobDefaults): ScheduledJob {
  const { parents = [], schedule = defaultSchedule, ...rest } = read(body, defaults);
  if (parents.length > 0) throw requirementFailed("a job with parents must be posted to dependency, not to iso8601");
  const job = { ...rest, schedule: withPaddedStart(schedule) };
  checkSchedule(job);
  return job;
}

function checkSchedule(job: ScheduledJob): void {
  const { schedule, scheduleTimeZone } = job;
  if (scheduleTimeZone !== "" && findZone(scheduleTimeZone) === undefined) {
    const suggestion = nearest(scheduleTimeZone.slice(0, maxZoneLength), Intl.supportedValuesOf("timeZone"));
    throw requirementFailed(
      `scheduleTimeZone: unknown time zone '${scheduleTimeZone}'. Use an IANA name such as ${suggestion ?? "Europe/Berlin"}, or an offset such as GMT+2`,
    );
  }
  if (isCron(schedule)) {
    const problem = cronProblem(job);
    if (problem === undefined) return;
    throw new HttpError(400, `Cannot parse schedule '${schedule}' as a cron expression: ${problem}`);
  }
  const parsed = parseSchedule(schedule, scheduleTimeZone);
  if (parsed === undefined) throw new HttpError(400, `Cannot parse schedule '${schedule}'. ${scheduleHint}`);
  if (parsed.start < earliestStart) {
    throw new HttpError(400, `Scheduled start date '${parsed.start.toISO()}' is before 1970!`);
  }
}

/** Reads the body of `POST dependency`. @throws HttpError 400 */
export function readDependentJob(body: Buffer, defaults: JobDefaults): DependentJob {
  const { schedule: _, scheduleTimeZone: __, parents = [], ...rest } = read(body, defaults);
  if (parents.length === 0) throw new HttpError(400, "java.lang.Exception: Error, parent does not exist");
  return { ...rest, parents: [...new Set(parents)] };
}

type Common = Omit<PostedJob, "gpus">;

function read(body: Buffer, defaults: JobDefaults): Common {
  const result = jobSchema(defaults).safeParse(withoutNulls(parse(body)));
  if (!result.success) {
    const errors = result.error.issues.map(({ path, message }) => `${path.join(".") || "the job"}: ${message}`);
    throw requirementFailed(errors.join("; "));
  }
  const { gpus: _, ...job } = result.data;
  const problem = nameProblem(job.name);
  if (problem !== undefined) throw requirementFailed(`the job's name is invalid: ${problem}`);
  if (/^\.\.?$/.test(job.name) || job.name.length > maxNameLength) {
    throw requirementFailed(
      `the job's name must be usable in a URL: not . or .., and at most ${maxNameLength} characters`,
    );
  }
  if (job.fetch.length > 0 && job.uris.length > 0) {
    throw new HttpError(400, `Tried to add both uri (deprecated) and fetch parameters on ${job.name}`);
  }
  const violations = confinementViolations(job.name, accessOf(job), defaults.confinement);
  if (violations.length > 0) throw requirementFailed(violations.join("; "));
  return job;
}

/** Chronos 2 allowed spaces and `#`, and definitions in use still have them. */
function nameProblem(name: string): string | undefined {
  if (name === "") return "it is empty";
  const [character] = /[^\w.# -]/u.exec(name) ?? [];
  if (character === undefined) return name === name.trim() ? undefined : "it starts or ends with a space";
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  const shown = /[\p{C}\p{Z}]/u.test(character) ? `the character U+${code}` : `'${character}'`;
  return `it contains ${shown}. Use the letters A to Z in either case, digits, spaces, and . _ - #`;
}

function accessOf({ container, environmentVariables, executor, fetch, uris }: Common): HostAccess {
  const { volumes = [], networkInfos = [], networkName = "", parameters } = container ?? {};
  return {
    hostPaths: volumes.flatMap(({ hostPath }) => hostPath ?? []),
    blockVolumes: volumes.flatMap(({ external }) => external ?? []),
    drivers: volumes.flatMap(({ external }) => external?.provider ?? []),
    networks: [networkName, ...networkInfos.map(({ name }) => name)],
    uris: [...uris, ...fetch.map(({ uri }) => uri)],
    parameters,
    imageVariables: container ? environmentVariables.map(({ name }) => name) : [],
    executor,
  };
}

function parse(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString("utf8"));
  } catch (error) {
    throw new HttpError(400, `com.fasterxml.jackson.core.JsonParseException: ${(error as Error).message}`);
  }
}
