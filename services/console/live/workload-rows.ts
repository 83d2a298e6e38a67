import { type JobStatus, stateOf } from "@drover/lib/chronos/job-status";
import type { Pod } from "@drover/lib/marathon/pod-types";
import type { Routes } from "@drover/lib/marathon/routes";
import { imagesOf, type Service, upOf } from "@drover/lib/marathon/services";
import type { Deployment, DeploymentAction } from "@drover/lib/marathon/types";
import { sharedVolume } from "@drover/lib/shared-volume";
import { describeVerdict, isProblem, type Verdict, type VerdictContext, verdictOf } from "@drover/lib/verdict/verdict";
import type { AppRow, DeploymentRow, JobRow, VerdictFields } from "./rows";

const sharedAt = (hostPath: string) =>
  `${hostPath}/`.startsWith(`${sharedVolume.mountPoint}/`) ? sharedVolume.name : [];

/** The row of an app or a pod. */
export function appRow(
  service: Service,
  context: Omit<VerdictContext, "routes"> & { routes: Routes },
  nowMs = Date.now(),
): AppRow {
  const { address, urls, ports, warnings, pending } = context.routes(service);
  const volumes = appVolumes(service);
  const routeNotes = pending ? [pending] : warnings;
  return {
    id: service.id,
    ...(service.pod && { isPod: true }),
    instances: service.instances,
    up: upOf(service),
    isChecked: service.healthChecks.length > 0,
    cpus: service.cpus,
    memMb: service.mem,
    image: imagesOf(service).join(", ") || undefined,
    address,
    furtherAddresses: urls.filter((url) => url !== address),
    ports,
    ...(routeNotes.length > 0 && { routeNotes }),
    ...(volumes.length > 0 && { volumes }),
    ...verdictFields(verdictOf(service, context, nowMs)),
    isDeploying: service.deployments.length > 0,
    ...(service.canary && { canary: service.canary }),
  };
}

/** The fields of a job's definition that its status lacks. */
export interface JobTotals {
  scheduleTimeZone?: string;
  successCount: number;
  errorCount: number;
}

export function jobRow(status: JobStatus, totals?: JobTotals, nowMs = Date.now()): JobRow {
  const { name, schedule, nextRun, parents, disabled, lastSuccess, lastError, current, timeoutSeconds } = status;
  return {
    ...{ name, nextRun, parents, lastSuccess, timeoutSeconds },
    schedule: schedule || undefined,
    timeZone: totals?.scheduleTimeZone || undefined,
    state: stateOf(status),
    runs: current.map(({ id, state, since }) => ({ id, state, since })),
    isDisabled: disabled,
    successes: totals?.successCount ?? 0,
    failures: totals?.errorCount ?? 0,
    lastFailure: lastError,
    ...verdictFields(verdictOf(status, {}, nowMs)),
  };
}

/** Without durations, so that a row does not change every second. */
function verdictFields(verdict: Verdict): VerdictFields {
  const reasons = verdict.reasons.map(({ text, since }) => ({ text, since }));
  return {
    verdict: verdict.state,
    ...(reasons.length > 0 && { reasons }),
    ...(isProblem(verdict) && { trouble: describeVerdict(verdict), since: verdict.since }),
  };
}

const verbs: Record<string, string> = { Start: "Starting", Scale: "Scaling", Restart: "Restarting", Stop: "Stopping" };

const targetOf = ({ app, pod }: DeploymentAction) => app ?? pod ?? "";

export function deploymentRow(deployment: Deployment): DeploymentRow {
  const { id, version, affectedApps, affectedPods, currentActions, currentStep, totalSteps, steps } = deployment;
  // Marathon creates an app without instances, and then scales it.
  const created = steps.flatMap(({ actions }) =>
    actions.filter(({ action }) => action.startsWith("Start")).map(targetOf),
  );
  const verbOf = (each: DeploymentAction) =>
    created.includes(targetOf(each)) ? "Starting" : (verbs[each.action.replace(/Application$|Pod$/, "")] ?? "Updating");
  return {
    id,
    startedAt: version,
    apps: [...affectedApps, ...affectedPods],
    actions: currentActions.map((action) => ({ verb: verbOf(action), app: targetOf(action) })),
    step: currentStep,
    steps: totalSteps,
  };
}

/** The names of an app's block volumes, and of the shared volume if the app or pod mounts part of it. */
export function appVolumes({ container, pod }: Pick<Service, "container" | "pod">): string[] {
  const ofApp = (container?.volumes ?? []).flatMap((volume) => {
    // The driver lower-cases names.
    if ("external" in volume) return volume.external.name.toLowerCase();
    return "hostPath" in volume ? sharedAt(volume.hostPath) : [];
  });
  const ofPod = ((pod?.spec as Partial<Pod> | undefined)?.volumes ?? []).flatMap((volume) =>
    "host" in volume ? sharedAt(volume.host) : [],
  );
  return [...new Set([...ofApp, ...ofPod])];
}
