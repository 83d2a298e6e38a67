import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stateDir } from "../system/paths";

// A smaller number in an environment's file may be an edit that is not meant yet, and a stack's outputs have the new
// number before slaves go. So only a file tells that autoscale's own change is not finished.

const fileOf = (stack: string) => join(stateDir, `autoscale-${stack}`);

/** Before the number is written into the environment's file. */
export function noteChange(stack: string, slaves: number): void {
  writeFileSync(fileOf(stack), String(slaves));
}

/** True when autoscale has set this number, and has not seen the update to it succeed. */
export function isOwnChange(stack: string, slaves: number): boolean {
  return existsSync(fileOf(stack)) && readFileSync(fileOf(stack), "utf8") === String(slaves);
}

/** When the change is done, somebody has written another number, or the cluster has gone. */
export function forgetChange(stack: string): void {
  rmSync(fileOf(stack), { force: true });
}
