import { isDeepStrictEqual } from "node:util";
import type { SshTarget } from "../ssh/connection";

/** Whether none of the recorded core machines, which a deletion would connect to, is left. `core` can be unknown in a preview. */
export function areAllReplaced(known: readonly SshTarget[], core: readonly SshTarget[]): boolean {
  return Array.isArray(core) && !core.some((machine) => known.some((each) => isDeepStrictEqual(each, machine)));
}

/** Rethrows a failed deletion, so that a workload that may still run stays in the state. */
export const notRemoved = (what: string) => (error: Error) => {
  throw new Error(
    `${what} was not removed: ${error.message}\nThe next \`drover up\` retries. To drop it from the state instead, run \`pulumi state delete\`.`,
  );
};
