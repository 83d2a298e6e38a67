import { routeFor } from "@drover/lib/chronos/model/job";
import { plainMessage } from "@drover/lib/definitions/explain";
import { describeDetails, nameOf, type Workload } from "@drover/lib/definitions/workloads";
import { MarathonError } from "@drover/lib/marathon/error";
import type { Submission } from "../../operations/workloads/deployer";
import type { ClusterApi } from "../cluster/api";
import { deployerFor, reportWhenUp } from "./apply";
import type { Plan, PlannedChange } from "./plan";
import { isInstanceCount } from "./versions";

/** @throws Error with every problem that the plan predicts */
export function assertValid({ steps }: Plan): void {
  const errors = steps.flatMap((step) => step.errors);
  if (errors.length > 0) throw new Error(`${errors.join("\n")}\nNothing was changed.`);
}

/** Sends a plan's workloads. */
export async function sendPlan(cluster: ClusterApi, plan: Plan, timeoutSeconds: number): Promise<void> {
  await deployerFor(cluster, timeoutSeconds).send(submissionsOf(plan), explained);
  await sendJobs(cluster, plan);
}

/** What Marathon gets. Groups come without their members, so it removes nothing that a file omits. */
export function submissionsOf(plan: Plan): (Workload & Submission)[] {
  // For a single request, the server's verdict is atomic and knows the cluster's settings.
  if (plan.steps.length > 1 || plan.steps[0]?.workload.kind === "group") assertValid(plan);
  return plan.steps.flatMap(({ workload, action }): (Workload & Submission)[] => {
    const { kind, value } = workload;
    if (kind !== "group") return kind === "job" ? [] : [{ ...workload, kind }];
    const { dependencies, enforceRole } = value;
    return action === "unchanged" ? [] : [{ ...workload, kind, value: { dependencies, enforceRole } }];
  });
}

/** Sends a plan's jobs, after its other workloads. */
export async function sendJobs(cluster: ClusterApi, plan: Plan): Promise<void> {
  const deployed: Workload[] = submissionsOf(plan);
  for (const job of plan.steps.map(({ workload }) => workload).filter(({ kind }) => kind === "job")) {
    const path = `/v1/scheduler/${routeFor(job.value)}`;
    await cluster.request("chronos", path, { method: "POST", body: job.value }).catch((error: Error) => {
      throw explained(error, [job], deployed);
    });
    deployed.push(job);
  }
}

/** Points a rejection at the file, and says what was deployed before it. */
export function explained(error: Error & { status?: number }, sent: Workload[], deployed: readonly Workload[]): Error {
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
      : [first.describe([], plainMessage(error.message))];
    error.message = lines.join("\n");
  }
  if (deployed.length > 0) error.message += `\nAlready deployed: ${deployed.map(nameOf).join(", ")}.`;
  else if (isRejection) error.message += "\nNothing was changed.";
  return error;
}

/** What to do about an app that does not start. A rollback only undoes a change of its configuration. */
export function adviceFor({ workload, action, differences }: PlannedChange): string {
  const name = nameOf(workload);
  if (action === "create") return `Deploy a corrected definition, or run: drover remove ${name}`;
  const isScaling = differences.length > 0 && differences.every(({ field }) => isInstanceCount(field));
  if (action === "unchanged" || isScaling)
    return `This deployment did not change the ${workload.kind}'s configuration.`;
  return `Deploy a corrected definition, or run: drover rollback ${name}`;
}

/**
 * Waits until a plan's apps and pods are healthy.
 * @param onAddress receives the apps' addresses in the order of the files
 */
export function awaitPlan(
  cluster: ClusterApi,
  { steps }: Plan,
  timeoutSeconds: number,
  onAddress?: (address: string) => void,
): Promise<void> {
  const running = steps.filter(({ workload }) => workload.kind === "app" || workload.kind === "pod");
  const awaited = running.map((step) => ({ id: step.workload.id, advice: adviceFor(step) }));
  return reportWhenUp(cluster, awaited, timeoutSeconds, onAddress);
}
