import { type DataLoss, describeLoss } from "../../operations/data/losses";
import { exitCodes } from "../command-line";
import { isConfirmed } from "../terminal/ask";

export interface Permission {
  yes: boolean;
  deleteData: readonly string[];
}

/**
 * Prompts for the restore, and for any data loss that was not named. `--yes` never covers a data loss.
 * @returns the exit code if the restore must not start
 */
export async function confirmRestore(
  stack: string,
  losses: readonly DataLoss[],
  { yes, deleteData }: Permission,
): Promise<number | undefined> {
  const print = (...lines: string[]) => process.stderr.write(`${lines.join("\n")}\n`);
  const unnamed = losses.filter(({ name }) => !deleteData.includes(name));
  if (unnamed.length > 0 && !process.stdin.isTTY) {
    const flags = (flag: string) => unnamed.map(({ name }) => `${flag} ${name}`).join(" ");
    print(
      `cannot restore ${stack} without deleting data:`,
      ...unnamed.map(describeLoss),
      "Nothing was changed.",
      `To delete this data, add: ${flags("--delete-data")}`,
      `To keep it and restore the rest, add: ${flags("--skip")}`,
    );
    return exitCodes.refused;
  }
  if (losses.length > 0) print(`This restore of ${stack} permanently deletes:`, ...losses.map(describeLoss));
  if (yes && unnamed.length === 0) return undefined;
  if (await isConfirmed(unnamed.length > 0 ? `Delete this data and restore ${stack}?` : `Restore ${stack}?`))
    return undefined;
  print("Nothing was changed.");
  return exitCodes.failed;
}
