import type { SshTarget } from "@drover/lib/ssh/connection";

/**
 * Orders the drains of slaves and the replacements of core machines within one run. Pulumi starts them together, but a
 * drain needs Mesos and Marathon, and reaches them through a core machine.
 */
class CoreOutages {
  private readonly down = new Set<string>();
  private readonly drains = new Set<Promise<unknown>>();

  /** Waits for the running drains, whose steps have timeouts of their own, and marks a core machine as down. */
  async begin(hostname: string, onWait: () => void): Promise<void> {
    if (this.drains.size > 0) onWait();
    while (this.drains.size > 0) await Promise.allSettled(this.drains);
    this.down.add(hostname);
  }

  /** Call it once the machine is recreated. */
  end(hostname: string): void {
    this.down.delete(hostname);
  }

  /** The machines that this run has not taken down. */
  remaining<Machine extends { hostname: string }>(core: readonly Machine[]): Machine[] {
    return core.filter(({ hostname }) => !this.down.has(hostname));
  }

  /** Keeps the core machines up while `drain` runs. */
  async during<T>(drain: () => Promise<T>): Promise<T> {
    const running = drain();
    this.drains.add(running);
    try {
      return await running;
    } finally {
      this.drains.delete(running);
    }
  }
}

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
