import { withDeadline } from "@drover/lib/poll";
import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { readInventory } from "@drover/lib/volumes/block-inventory";
import { plannedVolumes } from "../../components/storage/declared-volumes";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { machineAccess } from "../backup/access";
import type { Outputs } from "../pulumi/state";
import { say } from "../terminal/progress";

/** A broken cluster must not hold up its own removal. */
const timeoutMs = 15_000;

const problem = "the cloud deletes no volume that has snapshots";

/** The destroy would fail on such a volume only after the slaves, which can remove its snapshots, are gone. */
export async function assertNoBlockingSnapshots(environment: Environment, outputs: Outputs): Promise<void> {
  const { name: stack } = environment;
  if (!cloudFacts(environment).volumes.snapshotsPreventDeletion || !outputs.ssh || !outputs.machines) return;
  const deleted = plannedVolumes(environment).filter(({ protect }) => !protect);
  if (deleted.length === 0) return;
  const query = readInventory(machineAccess(stack, outputs));
  const inventory = await withDeadline(query, machineTimeout(timeoutMs), new Error("timed out")).catch((error: Error) =>
    say(`${stack}: warning: ${problem}, and they cannot be listed (${error.message}). Delete any in the cloud first.`),
  );
  if (!inventory) return;
  const commands = [...inventory.snapshots, ...inventory.temporarySnapshots]
    .filter(({ volume }) => deleted.some(({ name }) => name === volume))
    .map(({ name }) => `\n  ${shellCommand(["drover", "volumes", "remove-snapshot", name, "-e", stack])}`);
  if (commands.length > 0) throw new Error(`${problem}, so nothing was removed. First run:${commands.join("")}`);
}
