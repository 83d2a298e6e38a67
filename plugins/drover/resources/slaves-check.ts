import type { Dial, Member } from "@drover/lib/http/tunnel";
import type { Progress } from "../../../operations/progress";
import { checkSlaveServices, isReachable, NotReadyError, slavesRegistered } from "../../../operations/ready/checks";

/** How long a running slave may take to respond before it counts as down. */
export const downAfterSeconds = 20;

/** sshd blocks a client that often connects without logging in. */
const probeIntervalMs = 5_000;

/**
 * The repeated check that a cluster's slaves are ready. A dead machine must not block updates, least of all the one that
 * adds its substitute, so the check gives up on a slave that is down. It never does on an added slave or the last one.
 */
export class SlavesCheck {
  /** When each slave stopped accepting connections, by address. */
  private readonly silentSinceMs = new Map<string, number>();
  private readonly down = new Set<string>();
  private probedMs = 0;

  /** @param earlier the slaves from before this update */
  constructor(
    private readonly expected: { slaves: readonly Member[]; slaveCount: number },
    private readonly earlier: readonly Member[],
    private readonly progress: Progress,
  ) {}

  /** @throws NotReadyError for the first slave that is not ready */
  async run(dial: Dial, leader: Member): Promise<void> {
    const isUp = ({ address }: Member) => !this.down.has(address);
    const slaves = this.expected.slaves.filter(isUp);
    const count = this.expected.slaveCount - this.down.size;
    try {
      // Mesos lists a machine that lost power until its pings time out.
      await checkSlaveServices(dial, (await slavesRegistered(dial, leader, slaves, count)).filter(isUp));
    } catch (error) {
      const known = slaves.filter(({ hostname }) => this.earlier.some((each) => each.hostname === hostname));
      const isKnown = error instanceof NotReadyError && known.some(({ hostname }) => hostname === error.hostname);
      if (isKnown && Date.now() - this.probedMs >= probeIntervalMs) {
        this.probedMs = Date.now();
        // All are probed, so that the slaves of a lost zone time out together.
        await Promise.all(known.map((slave) => this.skipIfDown(dial, slave)));
      }
      throw error;
    }
  }

  private async skipIfDown(dial: Dial, slave: Member): Promise<void> {
    const { hostname, address } = slave;
    if (await isReachable(dial, slave)) return void this.silentSinceMs.delete(address);
    const sinceMs = this.silentSinceMs.get(address) ?? Date.now();
    this.silentSinceMs.set(address, sinceMs);
    const isLast = this.down.size === this.expected.slaveCount - 1;
    if (isLast || Date.now() - sinceMs < downAfterSeconds * 1000) return;
    this.down.add(address);
    this.progress(`${hostname} is unreachable. The update continues without it`, "warning");
  }
}
