import type { Member } from "../ready/checks";
import type { SshTarget } from "../ssh/connection";

/**
 * What this process has learnt of the core in the update that it serves. A removal is told only what the state knows:
 * not which machines are wanted now, nor the host keys of those that have been made since.
 */
export const thisUpdate = {
  /** The core machines that there are to be; none where no program runs, as in `pulumi destroy`. */
  wanted: undefined as readonly Member[] | undefined,
  /** Core machines as they were made last, by name. */
  made: new Map<string, SshTarget>(),
};

/** The core machines that are known by now, and after them the others of the state. */
export function knownCore(ofState: readonly SshTarget[]): SshTarget[] {
  const { made } = thisUpdate;
  return [...made.values(), ...ofState.filter(({ hostname }) => !made.has(hostname))];
}
