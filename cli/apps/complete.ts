import { isDeepStrictEqual } from "node:util";
import { jobDefaults, jobSchema } from "@drover/lib/chronos/job-schema";
import { hasParents, type Job } from "@drover/lib/chronos/model/job";
import { readJob } from "@drover/lib/chronos/model/job-request";
import { afterPost } from "@drover/lib/chronos/model/job-update";
import { listedJobView } from "@drover/lib/chronos/model/job-view";
import { noActivity } from "@drover/lib/chronos/model/run";
import { plainMessage } from "@drover/lib/definitions/explain";
import { withoutState } from "@drover/lib/definitions/exported";
import type { Fields } from "@drover/lib/definitions/problem";
import { describeDetails, type Workload } from "@drover/lib/definitions/workloads";
import type { Confinement } from "@drover/lib/framework/confinement";
import { HttpError } from "@drover/lib/http/reply";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import { completeApp } from "@drover/lib/marathon/model/app-definition";
import { migrateNetworking } from "@drover/lib/marathon/model/app-networking";
import { readApp } from "@drover/lib/marathon/model/app-request";
import { appSchema } from "@drover/lib/marathon/model/app-schema";
import { appProblems } from "@drover/lib/marathon/model/app-validation";
import { confinementProblems } from "@drover/lib/marathon/model/confinement";
import { absoluteId, groupIdProblems, parentOf } from "@drover/lib/marathon/model/path-id";
import { readPod } from "@drover/lib/marathon/model/pod-request";
import { podProblems } from "@drover/lib/marathon/model/pod-validation";
import { appPorts, withServicePorts } from "@drover/lib/marathon/model/ports";
import { rolesFor } from "@drover/lib/marathon/model/roles";
import type { Root } from "@drover/lib/marathon/model/root";
import type { Unversioned } from "@drover/lib/marathon/model/run-spec";
import { strictValidationProblems } from "@drover/lib/marathon/model/strict-validation";
import type { ErrorDetail } from "@drover/lib/marathon/types";

/** The parts of a Marathon's configuration that decide what it accepts. */
export interface MarathonRules {
  role: string;
  defaultNetworkName?: string;
  features: ReadonlySet<string>;
  groups: Root["groups"];
  confinement?: Confinement;
  /** The same for Chronos. */
  jobConfinement?: Confinement;
}

/** What deploying a workload would store, in a form that can be compared. */
export interface Prediction {
  before?: object;
  /** Absent if the workload is too invalid to be completed. */
  after?: object;
  /** Why it would be rejected, with file and line. */
  errors: string[];
}

/** Applies Marathon's or Chronos' own rules without contacting them. @param current as the API returns it */
export function predict(workload: Workload, current: Fields | undefined, rules: MarathonRules): Prediction {
  try {
    const { details, ...states } = predictors[workload.kind](workload, current, rules);
    return { ...states, errors: describeDetails(workload, details) };
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const details = error instanceof ApiError ? error.body.details : undefined;
    const message = plainMessage(error.message);
    return { errors: Array.isArray(details) ? describeDetails(workload, details) : [workload.describe([], message)] };
  }
}

type Predictor = (
  workload: Workload,
  current: Fields | undefined,
  rules: MarathonRules,
) => { before?: object; after: object; details: ErrorDetail[] };

/** Today's rules may reject what an earlier release stored. That must not block its replacement. */
function unlessInvalid<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const versioned = <T>(spec: T): T & { version: string } => ({ ...spec, version: "" });

/** Marathon validates only what changes. */
const confinementOf = (before: Unversioned | undefined, after: Unversioned, rules: MarathonRules): ErrorDetail[] =>
  isDeepStrictEqual(before, after) ? [] : confinementProblems(versioned(after), rules.confinement);

const predictors: Record<Workload["kind"], Predictor> = {
  app({ id, value }, current, rules) {
    const { initial: role, allowed } = rolesFor(id, rules.groups, rules.role);
    const before =
      current && unlessInvalid(() => completeApp(id, migrateNetworking(appSchema.parse(current), undefined), { role }));
    const wanted = completeApp(id, readApp(value, "/", rules).app, { role });
    // Service port 0 keeps the port that was assigned before.
    const assigned = before ? appPorts(before) : [];
    const ports = appPorts(wanted).map(({ servicePort }, index) => servicePort || (assigned[index]?.servicePort ?? 0));
    const after = withServicePorts(wanted, ports);
    const stored = before && versioned(before);
    const details = [
      ...appProblems(after, allowed.concat(before?.role ?? []), stored),
      ...strictValidationProblems(versioned(after), stored),
      ...confinementOf(before, after, rules),
    ];
    return { before, after, details };
  },

  pod({ id, value }, current, rules) {
    const before = current && unlessInvalid(() => readPod(current, rules, rules.groups));
    const after = readPod(value, rules, rules.groups);
    const allowed = rolesFor(id, rules.groups, rules.role).allowed.concat(before?.role ?? []);
    const details = [
      ...podProblems(after, allowed),
      ...strictValidationProblems(versioned(after), before && versioned(before)),
      ...confinementOf(before, after, rules),
    ];
    const flat = ({ pod, healthChecks: _, ...rest }: typeof after): object => ({ ...rest, ...pod });
    return { before: before && flat(before), after: flat(after), details };
  },

  group({ id, value }, current) {
    const before = current && { dependencies: current.dependencies ?? [], enforceRole: current.enforceRole ?? false };
    const dependencies = (value.dependencies as string[] | undefined)?.map((each) => absoluteId(each, parentOf(id)));
    const after = {
      dependencies: dependencies ?? before?.dependencies ?? [],
      enforceRole: value.enforceRole ?? before?.enforceRole ?? false,
    };
    const details = [{ path: "/id", errors: groupIdProblems(id) }];
    if (value.scaleBy !== undefined) details.push({ path: "/scaleBy", errors: ["is a command, not a definition"] });
    return { before, after, details };
  },

  job({ value }, current, { jobConfinement: confinement }) {
    const posted = readJob(value, { ...jobDefaults, confinement });
    const view = (job: Job): object => withoutState("job", listedJobView(job));
    const parsed = jobSchema(jobDefaults).safeParse(current).data;
    if (!current || !parsed) return { after: view(posted), details: [] };
    const { scheduleTimeZone, ...fields } = parsed;
    const stored = (hasParents(current) ? fields : { ...fields, scheduleTimeZone }) as Job;
    // Chronos advances a schedule with each run, and recognizes the original one.
    const { job } = afterPost({ job: stored, activity: noActivity }, posted, Date.now());
    return { before: view(stored), after: view(job), details: [] };
  },
};
