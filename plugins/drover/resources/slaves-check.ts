import type { Dial, Member } from "@drover/lib/http/tunnel";
import type { Progress } from "../../../operations/progress";
import { checkSlaveServices, isReachable, NotReadyError, slavesRegistered } from "../../../operations/ready/checks";

/** How long a running slave may take to respond before it counts as down. */
export const downAfterSeconds = 20;

/**
 * The repeated check that a cluster's slaves are ready. A dead machine must not block updates, least of all the one that
 * adds its substitute, so the check gives up on a slave that is down. It never does on a new slave, or on the last one.
 */
export class SlavesCheck {
  private readonly startedMs = Date.now();
  /** When each slave last accepted a connection, by address. */
  private readonly seenMs = new Map<string, number>();
  private readonly down = new Set<string>();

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
      const failed = ({ hostname }: Member) => error instanceof NotReadyError && hostname === error.hostname;
      const slave = slaves.find(failed);
      if (slave && count > 1 && this.earlier.some(failed)) await this.skipIfDown(dial, slave);
      throw error;
    }
  }

  private async skipIfDown(dial: Dial, slave: Member): Promise<void> {
    if (await isReachable(dial, slave)) this.seenMs.set(slave.address, Date.now());
    if (Date.now() - (this.seenMs.get(slave.address) ?? this.startedMs) < downAfterSeconds * 1000) return;
    this.down.add(slave.address);
    this.progress(`${slave.hostname} is unreachable. The update continues without it`, "warning");
  }
}
