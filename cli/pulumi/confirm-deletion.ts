import { type DataLoss, dataLossMessage, describeLoss } from "../../operations/data/losses";
import { allowsDeleting, type DataName, type DeletePermission } from "../../stacks/delete-data";
import { exitCodes } from "../command-line";
import { isConfirmed } from "../terminal/ask";

/** The names to permit for this update, or the exit code when it must not start. */
export type Decision = { names: DataName[] } | { exitCode: number };

/**
 * Lists the data that an update deletes, and asks about whatever the user has not named already.
 * @param mayAsk false refuses instead of asking, as happens without a terminal
 */
export async function confirmDeletion(
  stack: string,
  losses: readonly DataLoss[],
  permission: DeletePermission,
  mayAsk = true,
): Promise<Decision> {
  const print = (...lines: string[]) => process.stderr.write(`${lines.join("\n")}\n`);
  const canAsk = mayAsk && process.stdin.isTTY;
  // `confirmRemoval` names nothing, so it stands in for the answer only when nobody can be asked.
  const given = canAsk ? { ...permission, confirmRemoval: false } : permission;
  const unnamed = losses.filter(({ name }) => !allowsDeleting(given, name));
  if (unnamed.length > 0 && !canAsk) {
    // The suggested command has to repeat the names that were given.
    print("", dataLossMessage(stack, losses));
    return { exitCode: exitCodes.refused };
  }
  if (losses.length > 0) print(`This update of ${stack} permanently deletes:`, ...losses.map(describeLoss));
  if (unnamed.length > 0 && !(await isConfirmed("Delete this data?"))) {
    print("Nothing was changed.");
    return { exitCode: exitCodes.failed };
  }
  return { names: unnamed.map(({ name }) => name) };
}
