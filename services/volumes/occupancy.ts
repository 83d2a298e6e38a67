import type { ActiveContainers } from "./docker-engine";

export interface OccupancyArgs {
  volume: string;
  /** Processes of containers that have the volume's data mounted. */
  processes: () => Promise<number[]>;
  containers: ActiveContainers;
}

/** Docker copies an image's files into a volume before it lists the new container, so only time can expire that mount. */
const unclaimedMs = 120_000;

/** Stands for the mounts that an earlier driver process granted. */
const inherited = Symbol("inherited");

/**
 * Keeps a mounted volume to one container on this slave. Calls must not overlap.
 *
 * A Mount call names no container, only a random id. One container uses several ids (at creation, and one for each
 * path), repeats an id for `docker cp`, and may never send Unmount. So ids only show that a volume is free. In every
 * other case the kernel and Docker decide, and their answers outlive a restart of the driver.
 */
export class Occupancy {
  private readonly mounts = new Map<string | symbol, number>();
  private grantedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a container was seen running since the last grant. */
  private started = false;

  constructor(private readonly args: OccupancyArgs) {}

  /** Whether a Mount call still lacks its Unmount. */
  get hasMounts(): boolean {
    return this.mounts.size > 0;
  }

  /** Assumes that an earlier driver process granted a mount, whose container may still be starting. */
  inherit(): void {
    this.mounts.set(inherited, 1);
  }

  grant(id: string): void {
    this.mounts.set(id, (this.mounts.get(id) ?? 0) + 1);
    this.grantedAtMs = performance.now();
    this.started = false;
  }

  release(id: string): void {
    const count = this.mounts.get(id) ?? 0;
    if (count > 1) this.mounts.set(id, count - 1);
    else this.mounts.delete(id);
  }

  /** Why a pending Mount call cannot be granted now; undefined when it can. */
  async conflict(): Promise<string | undefined> {
    const processes = await this.observe();
    if (processes.length === 0 && !this.hasMounts) return undefined;
    const active = await this.args.containers(this.args.volume).catch((error: Error) => error);
    if (active instanceof Error) return `Docker cannot tell which container uses it (${active.message})`;
    const running = active.find((container) => container.running);
    // Docker locks the caller's container until this call returns, so a lone locked container is the caller itself.
    const isCallerAlone = active.length <= 1 && active.every(({ locked }) => locked);
    if (isCallerAlone) return processes.length === 0 || running ? undefined : `process ${processes[0]} is using it`;
    if (running) return `container ${running.name} is using it`;
    return `containers ${active.map(({ name }) => name).join(" and ")} are starting at the same time`;
  }

  /** Whether the volume may be unmounted. Forgets mounts whose container is gone. */
  async isVacant(): Promise<boolean> {
    if ((await this.observe()).length > 0) return false;
    if (!this.hasMounts) return true;
    if (performance.now() - this.grantedAtMs < unclaimedMs) return false;
    if ((await this.args.containers(this.args.volume)).length > 0) return false;
    this.mounts.clear();
    return true;
  }

  /** Lists the processes that use the volume. Once they have all exited, their container's mounts are void. */
  async observe(): Promise<number[]> {
    const processes = await this.args.processes();
    if (processes.length > 0) this.started = true;
    else if (this.started) this.mounts.clear();
    return processes;
  }
}
