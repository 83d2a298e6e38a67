import { randomUUID } from "node:crypto";
import type { ZookeeperClient } from "./client";
import { isZookeeperError } from "./errors";
import { watchForExit } from "./exit-watch";
import { type Member, watchFirstMember } from "./first-member";

export interface LeaderLatchListener {
  /** This process became the leader. */
  onElected(): void;
  /** This process lost the leadership: its session expired or its node was removed. Callers usually exit. */
  onDeposed(): void;
  /** `address` is the leader's `host:port`, which may be this process's; undefined while there is no leader. */
  onLeader?(address: string | undefined): void;
}

const MARK = "-latch-";
const JOIN_TRIES = 5;

/**
 * Curator's LeaderLatch, as upstream Marathon and Chronos use it: ephemeral sequential nodes `_c_<guid>-latch-<10
 * digits>` hold `host:port`, and the lowest number leads. The guid identifies a node whose create response was lost.
 * Unlike Curator, this removes an exited leader's node before its session expires, so failover takes about two seconds.
 */
export class LeaderLatch {
  private readonly prefix = `_c_${randomUUID()}${MARK}`;
  private leading = false;
  private stops: (() => void)[] = [];
  private endWatch = () => {};

  constructor(
    private readonly client: ZookeeperClient,
    private readonly path: string,
    private readonly address: string,
    private readonly listener: LeaderLatchListener,
  ) {}

  /** Joins the election. The process must already listen on its address. @throws ZookeeperError */
  async start(): Promise<void> {
    await this.client.mkdirp(this.path);
    await this.removePredecessors();
    await this.join();
    this.stops = [
      this.client.onState((state) => {
        if (state === "expired" || state === "closed") {
          this.depose();
        }
      }),
      watchFirstMember(
        this.client,
        this.path,
        (name) => name.includes(MARK),
        (first) => this.follow(first),
      ),
    ];
  }

  /** Leaves the election, so that another process can lead immediately. The listener gets no further calls. */
  async close(): Promise<void> {
    this.stop();
    const own = await this.ownName();
    if (own !== undefined) {
      await this.client.remove(`${this.path}/${own}`);
    }
  }

  private async join(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        if ((await this.ownName()) === undefined) {
          const data = Buffer.from(this.address);
          await this.client.create(`${this.path}/${this.prefix}`, data, { ephemeral: true, sequential: true });
        }
        return;
      } catch (error) {
        if (attempt === JOIN_TRIES || !isZookeeperError(error, "CONNECTION_LOSS", "OPERATION_TIMEOUT")) {
          throw error;
        }
      }
    }
  }

  /** Removes nodes with this process's address: the process that created them has exited. */
  private async removePredecessors(): Promise<void> {
    for (const name of (await this.client.children(this.path)).filter((each) => each.includes(MARK))) {
      const node = await this.client.get(`${this.path}/${name}`).catch(ignoreMissingNode);
      if (node?.data.toString() === this.address) await this.removeNode(name);
    }
  }

  private async removeNode(name: string): Promise<void> {
    await this.client.remove(`${this.path}/${name}`).catch(ignoreMissingNode);
  }

  private async ownName(): Promise<string | undefined> {
    return (await this.client.children(this.path)).find((name) => name.startsWith(this.prefix));
  }

  private follow(first: Member | undefined): void {
    const leads = first?.name.startsWith(this.prefix) === true;
    this.endWatch();
    if (first && !leads) {
      // If the removal fails, the node is still deleted when its session expires.
      this.endWatch = watchForExit(first.data.toString(), () => void this.removeNode(first.name).catch(() => {}));
    }
    if (this.leading && !leads) {
      this.depose();
      return;
    }
    this.listener.onLeader?.(first?.data.toString());
    if (leads && !this.leading) {
      this.leading = true;
      this.listener.onElected();
    }
  }

  private depose(): void {
    const led = this.leading;
    this.stop();
    if (led) {
      this.listener.onDeposed();
    }
  }

  private stop(): void {
    this.leading = false;
    this.endWatch();
    for (const stop of this.stops.splice(0)) {
      stop();
    }
  }
}

function ignoreMissingNode(error: unknown): undefined {
  if (!isZookeeperError(error, "NO_NODE")) throw error;
}
