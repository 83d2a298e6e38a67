import type { SshTarget } from "@drover/lib/ssh/connection";
import { CoreOutages } from "./core-outages";

/**
 * The SSH targets of the core machines, from the inputs that one run has seen. A delete receives only the state, whose
 * host keys are stale for machines that were recreated since. A guard that has no route fails safe.
 */
export class CoreRoutes {
  readonly outages = new CoreOutages();
  private readonly newest = new Map<string, SshTarget>();

  /** Records a machine from the program's inputs. */
  set(machine: SshTarget): void {
    this.newest.set(machine.hostname, machine);
  }

  /** Records a machine from the state, unless the program has already provided it. */
  add(machine: SshTarget): void {
    if (!this.newest.has(machine.hostname)) this.set(machine);
  }

  /** The recorded machines, followed by the remaining ones of the state. */
  with(fromState: readonly SshTarget[]): SshTarget[] {
    return [...this.newest.values(), ...fromState.filter(({ hostname }) => !this.newest.has(hostname))];
  }
}
