import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import type { FileSystem } from "@drover/lib/block-volume";
import type { Logger } from "@drover/lib/log";
import type { CloudVolume, FormatRecord } from "./cloud/backend";
import type { ActiveContainers } from "./docker-engine";
import { formatOnce, fsckAdvice } from "./format-once";
import { CommandError, command } from "./kernel/command";
import {
  check,
  fillMounted,
  fillUnmounted,
  mount,
  probe,
  repair,
  shutDown,
  unmount,
  writeOut,
} from "./kernel/file-system";
import { ownMounts, processesWith, sectorsOf } from "./kernel/mount-table";
import { Occupancy } from "./occupancy";

/** Data is in this folder of the file system, as with REX-Ray, so that containers do not see lost+found. */
const dataName = "data";

const pollMs = 20;

/** How long unmounting a busy file system is retried after its users were stopped. */
const leaveTimeoutMs = 10_000;

/** One volume on this slave: its device, its mount and its users. */
export class LocalVolume {
  readonly mountPoint: string;
  readonly dataFolder: string;
  readonly occupancy: Occupancy;
  /** The device's size when the file system was last grown. */
  private filledSectors = 0;
  private isFilled = false;
  private current: { device: string; fs: FileSystem; number: string } | undefined;
  private readonly ended = new AbortController();

  constructor(
    readonly name: string,
    folder: string,
    containers: ActiveContainers,
    private readonly log: Logger,
  ) {
    this.mountPoint = join(folder, name);
    this.dataFolder = join(this.mountPoint, dataName);
    this.occupancy = new Occupancy({ volume: name, containers, processes: () => this.dataUsers() });
  }

  /** The device and file system, while it is mounted. */
  get mounted(): { device: string; fs: FileSystem } | undefined {
    return this.current;
  }

  /** Whether its lease was lost. It cannot be mounted after that. */
  get isLost(): boolean {
    return this.ended.signal.aborted;
  }

  /** Takes over the mount of an earlier process. */
  async adopt(): Promise<void> {
    const words = ["--noheadings", "--output", "SOURCE,FSTYPE", "--mountpoint", this.mountPoint];
    const [device = "", fs] = (await command("findmnt", words)).stdout.trim().split(/\s+/);
    this.occupancy.inherit();
    await this.mountedNow(device, fs === "xfs" ? "xfs" : "ext4");
  }

  /**
   * Formats a new volume or checks a used one, and mounts it.
   * @param record stores the format record with the volume
   */
  async mount(volume: CloudVolume, path: string, record: (formatted: FormatRecord) => Promise<void>): Promise<void> {
    const { signal } = this.ended;
    const log = this.log.child({ volume: this.name });
    const startedMs = Date.now();
    const onUnrecorded = (error: Error) => log.warn({ error: error.message }, "cannot record the format");
    const { fs, isNew } = await formatOnce({ volume, device: path, record, onUnrecorded, signal });
    if (isNew) {
      log.info({ device: path, fs }, "formatted");
    } else {
      if (fs !== volume.fs) log.warn({ found: fs, wanted: volume.fs }, "keeping the existing file system");
      await check(path, fs, log, { signal }).catch((error: Error) => {
        signal.throwIfAborted();
        throw new Error(`cannot mount volume ${this.name}: ${error.message}. ${fsckAdvice(this.name)}`);
      });
      await fillUnmounted(path, fs, { signal });
    }
    const checkedMs = Date.now();
    signal.throwIfAborted();
    await mount(path, fs, this.mountPoint, { signal });
    await this.mountedNow(path, fs);
    if (signal.aborted) {
      await this.unmount();
      signal.throwIfAborted();
    }
    // This also covers a device that grew during the check. An ext4 that already fits is left as it is.
    await this.fill();
    await mkdir(this.dataFolder, { recursive: true, mode: 0o755 });
    this.log.info({ volume: this.name, checkMs: checkedMs - startedMs, mountMs: Date.now() - checkedMs }, "mounted");
  }

  /**
   * Grows the mounted file system if its device has grown. Each size is tried once.
   * @returns false when the kernel refused; the file system then grows at the next mount
   */
  async fill(): Promise<boolean> {
    if (!this.current) return false;
    const { device, fs, number } = this.current;
    const sectors = await sectorsOf(number);
    if (sectors > this.filledSectors) {
      this.filledSectors = sectors;
      this.isFilled = await fillMounted(device, fs, this.mountPoint).then(
        () => true,
        (error: Error) => {
          this.log.warn({ volume: this.name, error: error.message }, "the file system grows at the next mount");
          return false;
        },
      );
    }
    return this.isFilled;
  }

  /** Runs fsck on the unmounted volume, and stops when the lease is lost. @returns the tool's report */
  async repair({ fs, formatted }: CloudVolume, device: string): Promise<string> {
    const options = { signal: this.ended.signal };
    const recorded = formatted === "started" ? undefined : formatted;
    return repair(device, (await probe(device, options)) ?? recorded ?? fs, options);
  }

  async unmount(): Promise<void> {
    if (!this.current) return;
    await unmount(this.mountPoint);
    this.current = undefined;
  }

  /** Processes of containers that see the file system. Namespaces that have it at our own path are copies of the machine's. */
  async users(): Promise<number[]> {
    const number = this.current?.number;
    return number ? processesWith(({ device, mountPoint }) => device === number && mountPoint !== this.mountPoint) : [];
  }

  /** The same without containers that merely see all of the machine's mounts, as monitoring agents do. */
  private async dataUsers(): Promise<number[]> {
    const number = this.current?.number;
    return number ? processesWith(({ device, root }) => device === number && root !== "/") : [];
  }

  /**
   * Stops the containers that use the volume, and unmounts it. If that is not done by `cutAtMs`, the file system is
   * shut down. Running operations are aborted.
   */
  async giveUp(cutAtMs: number): Promise<void> {
    this.ended.abort(new Error(`the lease of volume ${this.name} was lost`));
    if (!this.current) return;
    const startedMs = performance.now();
    if (!(await this.quietBefore(cutAtMs))) {
      await shutDown(this.mountPoint);
      this.log.error({ volume: this.name }, "shut down: its processes did not exit or flush in time");
    }
    await this.unmountPatiently();
    this.log.warn({ volume: this.name, tookMs: Math.round(performance.now() - startedMs) }, "fenced");
  }

  /** Kills the processes that use the volume, and flushes it. @returns whether that finished in time */
  private async quietBefore(cutAtMs: number): Promise<boolean> {
    for (let users = await this.users(); users.length > 0; users = await this.users()) {
      for (const pid of users) kill(pid);
      if (performance.now() >= cutAtMs) return false;
      await delay(pollMs);
    }
    const written = writeOut(this.mountPoint).then(
      () => true,
      () => false,
    );
    return Promise.race([written, delay(Math.max(0, cutAtMs - performance.now()), false)]);
  }

  /** A process that was flushing during the shutdown keeps the file system busy for a moment. */
  private async unmountPatiently(): Promise<void> {
    const end = performance.now() + leaveTimeoutMs;
    for (;;) {
      try {
        return await this.unmount();
      } catch (error) {
        if (!(error instanceof CommandError) || performance.now() > end) throw error;
        await delay(pollMs);
      }
    }
  }

  private async mountedNow(device: string, fs: FileSystem): Promise<void> {
    const entry = (await ownMounts()).find(({ mountPoint }) => mountPoint === this.mountPoint);
    if (!entry) throw new Error(`volume ${this.name} is not mounted at ${this.mountPoint}`);
    this.current = { device, fs, number: entry.device };
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has already exited.
  }
}
