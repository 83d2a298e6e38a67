import { describeDetails, nameOf, type Workload } from "@drover/lib/definitions/workloads";
import { resourcePath } from "@drover/lib/marathon/client";
import { isTransient, MarathonError } from "@drover/lib/marathon/error";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import type { AppRequest } from "@drover/lib/marathon/types";
import { poll } from "@drover/lib/poll";
import { hasParents } from "../../operations/workloads/complete";
import type { ClusterApi } from "../cluster/api";
import { say } from "../terminal/progress";
import { reportWhenUp } from "./apply";
import type { Plan, Step } from "./plan";
import { reconfigure } from "./reconfigure";

/** The number of apps that are polled at once. */
const batchSize = 10;

/** @throws Error with every problem that the plan predicts */
export function assertValid({ steps }: Plan): void {
  const errors = steps.flatMap((step) => step.errors);
  if (errors.length > 0) throw new Error(`${errors.join("\n")}\nNothing was changed.`);
}

/**
 * Sends a plan's workloads. Groups are sent without their members, so Marathon removes nothing that a file omits.
 * All apps go in one request, so Marathon takes all or none and starts them in the order of their dependencies.
 */
export async function sendPlan(cluster: ClusterApi, plan: Plan, timeoutSeconds?: number): Promise<void> {
  // For a single request, the server's verdict is atomic and knows the cluster's settings.
  if (plan.steps.length > 1 || plan.steps[0]?.workload.kind === "group") assertValid(plan);
  const { marathon } = cluster;
  const steps = plan.steps.filter(({ workload, action }) => workload.kind !== "group" || action !== "unchanged");
  const ofKind = (kind: string): Workload[] => steps.map((step) => step.workload).filter((each) => each.kind === kind);
  const deployed: Workload[] = [];
  const send = async (workloads: Workload[], request: () => Promise<unknown>): Promise<void> => {
    await request().catch((error: Error) => {
      throw explained(error, workloads, deployed);
    });
    deployed.push(...workloads);
  };
  const put = (ids: string[], path: string, body: unknown): Promise<unknown> =>
    reconfigure(
      marathon,
      ids,
      ({ force }) => marathon.call("PUT", path, { query: { partialUpdate: "false", force: String(force) }, body }),
      timeoutSeconds,
    );

  for (const group of ofKind("group")) {
    const { dependencies, enforceRole } = group.value;
    await send([group], () => put([group.id], resourcePath("groups", group.id), { dependencies, enforceRole }));
  }
  for (const pod of ofKind("pod")) await send([pod], () => put([pod.id], resourcePath("pods", pod.id), pod.value));
  const apps = ofKind("app");
  const [only] = apps;
  if (apps.length > 1) {
    const [ids, values] = [apps.map(({ id }) => id), apps.map(({ value }) => value)];
    await send(apps, () => put(ids, "/v2/apps", values));
  } else if (only) {
    await send(apps, () =>
      reconfigure(
        marathon,
        [only.id],
        ({ force }) => marathon.putApp(only.id, only.value as AppRequest, { force }),
        timeoutSeconds,
      ),
    );
  }
  for (const job of ofKind("job")) {
    const path = `/v1/scheduler/${hasParents(job.value) ? "dependency" : "iso8601"}`;
    await send([job], () => cluster.request("chronos", path, { method: "POST", body: job.value }));
  }
}

/** Points a rejection at the file, and says what was deployed before it. */
function explained(error: Error & { status?: number }, sent: Workload[], deployed: readonly Workload[]): Error {
  const isRejection = error.status === 400 || error.status === 422;
  const [first] = sent;
  if (isRejection && first) {
    const details = error instanceof MarathonError ? error.body.details : undefined;
    const lines = Array.isArray(details)
      ? details.flatMap((detail) => {
          // With several apps, Marathon starts each message with the app's id.
          const named = sent.find(({ id }) => detail.errors[0]?.startsWith(`${id}: `));
          const workload = sent.length === 1 ? first : named;
          return workload ? describeDetails(workload, [detail]) : detail.errors;
        })
      : [first.describe([], error.message)];
    error.message = lines.join("\n");
  }
  if (deployed.length > 0) error.message += `\nAlready deployed: ${deployed.map(nameOf).join(", ")}.`;
  else if (isRejection) error.message += "\nNothing was changed.";
  return error;
}

/** What to do about an app that does not start. A rollback only undoes a change of its configuration. */
function adviceFor({ workload, action, differences }: Step): string {
  const name = nameOf(workload);
  if (action === "create") return `Deploy a corrected definition, or run: drover remove ${name}`;
  const isScaling = differences.length > 0 && differences.every(({ field }) => field === "instances");
  if (action === "unchanged" || isScaling) return "This deployment did not change the app's configuration.";
  return `Deploy a corrected definition, or run: drover rollback ${name}`;
}

/**
 * Waits until a plan's apps and pods are healthy.
 * @param onAddress receives the apps' addresses in the order of the files
 */
export async function awaitPlan(
  cluster: ClusterApi,
  { steps }: Plan,
  timeoutSeconds: number,
  onAddress: (address: string) => void = (address) => process.stdout.write(`${address}\n`),
): Promise<void> {
  const running = steps.filter(({ workload }) => workload.kind === "app" || workload.kind === "pod");
  for (let start = 0; start < running.length; start += batchSize) {
    const waits = running.slice(start, start + batchSize).map((step) => {
      const { kind, id } = step.workload;
      if (kind === "pod") return awaitPod(cluster, id, timeoutSeconds);
      return reportWhenUp(cluster, id, step.lastFailure, { timeoutSeconds, advice: adviceFor(step) });
    });
    const errors: Error[] = [];
    for (const result of await Promise.allSettled(waits)) {
      if (result.status === "rejected") errors.push(result.reason);
      else if (result.value) onAddress(result.value);
    }
    if (errors.length === 1) throw errors[0];
    if (errors.length > 1) throw new Error(errors.map(({ message }) => message).join("\n\n"));
  }
}

async function awaitPod({ marathon }: ClusterApi, id: string, timeoutSeconds: number): Promise<void> {
  let state = "Marathon did not respond";
  const isStable = async (): Promise<boolean> => {
    const pod = await marathon.call<PodStatus>("GET", `${resourcePath("pods", id)}::status`).catch((error) => {
      if (!isTransient(error)) throw error;
    });
    state = pod?.message ?? state;
    return pod?.status === "STABLE";
  };
  if (await poll(isStable, { timeoutMs: timeoutSeconds * 1000, intervalMs: 500 })) return say(`${id.slice(1)} is up`);
  throw new Error(`${id.slice(1)} is not up after ${timeoutSeconds} s: ${state}.\nMarathon keeps trying.`);
}
