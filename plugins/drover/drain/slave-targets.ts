import type { Member } from "@drover/lib/http/tunnel";
import type { SshTarget } from "@drover/lib/ssh/connection";

/** How long only slaves that stay are asked, before those that await their own replacement are too. */
const preferenceMs = 10_000;

/** The slaves that can receive persistent volumes during one Pulumi run, with their current host keys. */
export class SlaveTargets {
  private readonly slaves = new Map<string, { slave: SshTarget; isWaiting: boolean }>();
  private last: Promise<unknown> = Promise.resolve();

  /** Records a slave that this run keeps, or has created. */
  set(slave: SshTarget): void {
    this.slaves.set(slave.hostname, { slave, isWaiting: false });
  }

  /** Records a slave that awaits its replacement. A volume that moves there will have to move again. */
  setWaiting(slave: SshTarget): void {
    this.slaves.set(slave.hostname, { slave, isWaiting: true });
  }

  remove({ hostname }: Member): void {
    this.slaves.delete(hostname);
  }

  /** @param waitedMs how long the volume has been looking for a slave */
  candidates(waitedMs: number): SshTarget[] {
    const all = [...this.slaves.values()];
    const staying = all.filter(({ isWaiting }) => !isWaiting);
    return (staying.length > 0 && waitedMs < preferenceMs ? staying : all).map(({ slave }) => slave);
  }

  /** Empties one slave at a time, so that none is drained while it receives a copy. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.catch(() => {}).then(work);
    this.last = result;
    return result;
  }
}
