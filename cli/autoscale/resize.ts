import { withCluster } from "../cluster/cluster";
import { up } from "../commands/up";
import { exportState } from "../pulumi/deployment";
import { machineToReplace } from "../pulumi/replacement";
import { syncRecords } from "../pulumi/shared-records";
import { stackEnvironment } from "../pulumi/stack";
import { nameOf } from "../pulumi/state";
import { say } from "../terminal/progress";
import { Evacuation } from "./evacuation";
import { assertNoSteps, pendingChanges, previewWith, setSlaves, unplanned } from "./plan";
import { forgetScaling, recordScaling, type Scaling, unfinishedScaling } from "./scaling";

/** Puts the slaves of an unfinished scale-in back into service. */
export async function reactivate(stack: string): Promise<void> {
  const change = unfinishedScaling(stack);
  if (!change) return;
  const { to, leaving, plan, abandonedMs } = change;
  if (leaving.length > 0) await withCluster(stack, (cluster) => new Evacuation(cluster, leaving).undo());
  // Only a change that reached the file is resumed. After any other, a drain by hand must not be undone.
  if (plan && stackEnvironment(stack).slaves.length === to) return;
  if (abandonedMs === undefined) forgetScaling(stack);
  else recordScaling(stack, { to, leaving: [], abandonedMs });
}

/** A permission left in the file would switch off the provider's own check of a slave's volumes, with nobody watching. */
function assertNoDataLossPermitted(stack: string): void {
  const { confirmRemoval, deleteData } = stackEnvironment(stack).policy;
  if (!confirmRemoval && !deleteData.some((name) => /^(slave|pool):/.test(name))) return;
  const setting = `drover:policy.${confirmRemoval ? "confirmRemoval" : "deleteData"}`;
  throw new Error(
    `cannot remove a slave of ${stack}: ${setting} permits deleting persistent volumes\nAutoscale never deletes data. Remove that setting from the environment's file.`,
  );
}

/** @throws Error when the slaves cannot be emptied; the file then has the former number */
async function evacuate(stack: string, change: Scaling): Promise<void> {
  const { to, leaving } = change;
  const names = leaving.map(({ hostname }) => hostname).join(", ");
  const { drainTimeoutSeconds, slaves } = stackEnvironment(stack);
  say(`${stack}: moving the tasks of ${names} to other slaves`);
  try {
    await withCluster(stack, (cluster) => new Evacuation(cluster, leaving).run(drainTimeoutSeconds));
  } catch (error) {
    const wasWritten = slaves.length === to;
    if (wasWritten) await setSlaves(stack, to + leaving.length);
    recordScaling(stack, { to, leaving, abandonedMs: Date.now() });
    throw new Error(
      `cannot remove ${names}: ${(error as Error).message}\nThe scale-in was cancelled, and ${stack} keeps ${to + leaving.length} slaves.${wasWritten ? ` To restore what an earlier attempt removed, run: drover up ${stack}` : ""}`,
    );
  }
}

/** Runs Drover's own update, which cleans up after a killed one. `prepare` runs once the images are built. */
async function update(stack: string, prepare: () => Promise<void>): Promise<number> {
  const beforeUpdate = async () => {
    const machine = machineToReplace(stack, await exportState(stack));
    if (machine) throw pendingChanges(stack, [`replace ${nameOf(machine)}`]);
    await prepare();
  };
  try {
    const code = await up(stack, { check: false, neverAsk: true, beforeUpdate });
    if (code === 0) forgetScaling(stack);
    return code;
  } finally {
    // The next run empties them again if it resumes the change.
    await reactivate(stack).catch((error: Error) =>
      say(`${stack}: a slave may still be out of service until the next run: ${error.message}`),
    );
  }
}

async function assertAsPlanned(stack: string, { to, leaving, plan = [] }: Scaling): Promise<void> {
  assertNoSteps(stack, unplanned(await previewWith(stack, to), plan));
  if (leaving.length > 0) assertNoDataLossPermitted(stack);
}

/**
 * Changes the number of slaves and nothing else. The environment's file is written last.
 * @param from the number that the cluster has
 * @returns the exit code
 */
export async function resize(stack: string, from: number, to: number): Promise<number> {
  const { slaves } = stackEnvironment(stack);
  if (to < from) assertNoDataLossPermitted(stack);
  return update(stack, async () => {
    say(`${stack}: checking that no other change is pending`);
    // In this order, an edit made between the two previews cannot get into the plan unnoticed.
    const plan = await previewWith(stack, to);
    assertNoSteps(stack, await previewWith(stack, from));
    const change = { to, plan, leaving: slaves.slice(to).map(({ hostname, address }) => ({ hostname, address })) };
    recordScaling(stack, change);
    await syncRecords(stack);
    if (change.leaving.length > 0) {
      await evacuate(stack, change);
      // That may have taken minutes.
      await assertAsPlanned(stack, change);
    }
    if (stackEnvironment(stack).slaves.length !== slaves.length) throw pendingChanges(stack, ["drover:slaves"]);
    await setSlaves(stack, to);
  });
}

/** Finishes a change whose number is already in the environment's file. @returns the exit code */
export function resume(stack: string, change: Scaling): Promise<number> {
  return update(stack, async () => {
    await assertAsPlanned(stack, change);
    if (change.leaving.length === 0) return;
    await evacuate(stack, change);
    await assertAsPlanned(stack, change);
  });
}
