import { poll } from "../poll";

/** One instance's view of the leadership. */
export interface Leadership<Leader> {
  /** Set once this instance is the leader and has loaded its state. */
  leader?: Leader;
  /** The leader's `host:port`. */
  address?: string;
}

/** How long a request waits for a leader. Upstream Marathon checks ten times, every 250 ms. */
const settleMs = 2_500;

/**
 * Waits up to 2.5 s until this instance is the leader or knows another leader. There is briefly none at startup and
 * during a failover.
 * @param own `host:port` of this instance
 * @param lost an unresponsive leader to ignore
 */
export async function leadershipSettled(leadership: Leadership<unknown>, own: string, lost?: string): Promise<void> {
  const isSettled = () => leadership.leader !== undefined || ![undefined, own, lost].includes(leadership.address);
  await poll(isSettled, { timeoutMs: settleMs, intervalMs: 50 });
}
