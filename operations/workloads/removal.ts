import { isDeepStrictEqual } from "node:util";
import type { SshTarget } from "../ssh/connection";

/** A removal has only the state's core machines to ask: whether none of them is left. A preview may not know yet. */
export function areAllReplaced(known: readonly SshTarget[], core: readonly SshTarget[]): boolean {
  return Array.isArray(core) && !core.some((machine) => known.some((each) => isDeepStrictEqual(each, machine)));
}

/** For `catch`. What may still run stays in the state. */
export const notRemoved = (what: string) => (error: Error) => {
  throw new Error(
    `${what} was not removed: ${error.message}\nThe next \`up\` tries again; \`pulumi state delete\` forgets it instead.`,
  );
};
