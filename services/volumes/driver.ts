import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "@drover/lib/log";
import { BadRequest } from "./bad-request";
import type { Backend, CloudVolume, VolumeSpec } from "./cloud/backend";
import { whileFrozen } from "./kernel/file-system";
import { KeyedQueue } from "./keyed-queue";
import type { Leases } from "./lease/leases";
import type { LocalVolume } from "./local-volume";

export interface DriverArgs {
  backend: Backend;
  leases: Leases;
  /** Opens a volume on this slave. */
  local: (name: string) => LocalVolume;
  /** How long a dead slave's lease may outlive it. */
  graceMs: number;
  log: Logger;
}

/** Added to the grace period, for a holder that is stopping its container gracefully. */
const stopAllowanceMs = 15_000;

/** Added too while the holder waits for its cloud. An attach and a detach may each take five minutes. */
const busyHolderMs = 600_000;

/**
 * A volume stays attached this long after its last use. Docker mounts a new container's volume twice, first to copy the
 * image's files into it, and attaching takes half a minute on some clouds.
 */
const lingerMs = 2_000;

/** How often a volume in use is checked for growth, and for a container that exited without an Unmount call. */
const watchMs = 5_000;

/** Pause between two attempts to mount a volume that another container on this slave is using. */
const conflictPollMs = 500;

/** A mount from an earlier process that has lost its lease is shut down after this time. */
const recoveryCutMs = 1_000;

/** Manages the cluster's volumes on this slave. Operations on one volume are serialized. */
export class Driver {
  private readonly queue = new KeyedQueue();
  /** Volumes that are attached here under our lease. */
  private readonly here = new Map<string, LocalVolume>();
  private readonly timers = new Map<string, NodeJS.Timeout>();

  constructor(private readonly args: DriverArgs) {}

  /**
   * Creates a volume. An existing one is left unchanged, because Docker calls this before every run.
   * @throws BadRequest when encryption is requested and the existing volume is not encrypted
   */
  create(spec: VolumeSpec): Promise<void> {
    return this.queue.run(spec.name, async () => {
      const { backend, log } = this.args;
      if (await this.isThere(spec)) return;
      backend.check(spec);
      await this.underLease(spec.name, async () => {
        if (await this.isThere(spec)) return;
        const { id } = await backend.create(spec);
        const { name: volume, ...rest } = spec;
        log.info({ volume, id, ...rest }, "created");
      });
    });
  }

  find(name: string): Promise<CloudVolume | undefined> {
    return this.args.backend.find(name);
  }

  list(): Promise<CloudVolume[]> {
    return this.args.backend.list();
  }

  /** Removes a volume and its data. @throws Error that names its user */
  remove(name: string): Promise<void> {
    return this.queue.run(name, async () => {
      if (this.here.has(name)) await this.letGo(name);
      await this.underLease(name, async () => {
        const volume = await this.existing(name);
        await this.detachOthers(volume);
        await this.detachHere(name);
        await this.args.backend.remove(volume);
        this.args.log.info({ volume: name, id: volume.id }, "removed");
      });
    });
  }

  /** The number of volumes that are attached here. */
  get attachedCount(): number {
    return this.here.size;
  }

  /** The data folder of a volume that is mounted here. */
  path(name: string): string | undefined {
    return this.here.get(name)?.dataFolder;
  }

  /**
   * Mounts a volume for one container, wherever it was before. Waits for another container that is using it to exit.
   * @param id Docker's id of the mount; every call needs its own {@link unmount}
   * @param abandoned aborted when Docker stops waiting. Docker sends no Unmount for such a call
   * @returns the folder with the data
   * @throws BadRequest when another container on this slave keeps using the volume
   */
  async mount(name: string, id: string, abandoned?: AbortSignal): Promise<string> {
    const deadline = performance.now() + this.args.graceMs;
    for (;;) {
      // Each attempt queues separately, so that the other container's Unmount gets its turn.
      const { folder, conflict } = await this.queue.run(name, () => this.tryMount(name, id, abandoned));
      if (folder !== undefined) return folder;
      if (performance.now() > deadline) {
        throw new BadRequest(
          `cannot mount volume ${name}: ${conflict}. A block volume serves one container at a time; stop the other one first`,
        );
      }
      await delay(conflictPollMs);
    }
  }

  /** Ends one mount. After the last one, the file system is unmounted and the volume is detached shortly afterwards. */
  unmount(name: string, id: string): Promise<void> {
    return this.queue.run(name, async () => {
      const local = this.here.get(name);
      if (!local) return;
      local.occupancy.release(id);
      this.watch(name, lingerMs);
      await local.occupancy.observe();
      if (!local.occupancy.hasMounts && (await local.users()).length === 0) await local.unmount();
    });
  }

  /** Runs fsck on a volume that no container uses, and repairs what it finds. @returns the tool's report */
  repair(name: string): Promise<string> {
    return this.queue.run(name, async () => {
      await this.letGo(name);
      const report = await this.attach(name, (local, volume, device) => local.repair(volume, device));
      this.watch(name, lingerMs);
      this.args.log.warn({ volume: name }, "checked and repaired");
      await this.letGo(name);
      return report;
    });
  }

  /**
   * Grows a volume.
   * @returns whether its file system has grown too. Otherwise it grows at the next mount
   */
  grow(name: string, sizeGb: number): Promise<boolean> {
    return this.queue.run(name, () =>
      this.underLease(name, async () => {
        const { backend, log } = this.args;
        const volume = await this.existing(name);
        if (sizeGb <= volume.sizeGb) {
          throw new BadRequest(`volume ${name} has ${volume.sizeGb} GB: it can only grow, not become ${sizeGb} GB`);
        }
        await backend.grow(volume, sizeGb);
        log.info({ volume: name, fromGb: volume.sizeGb, toGb: sizeGb }, "grown");
        return (await this.here.get(name)?.fill()) ?? false;
      }),
    );
  }

  /** Takes a snapshot of a volume that is in use on this slave or nowhere. */
  snapshot(name: string, snapshot: string): Promise<void> {
    return this.queue.run(name, () =>
      this.underLease(name, async () => {
        const volume = await this.existing(name);
        const take = () => this.args.backend.snapshot(volume, snapshot);
        const local = this.here.get(name);
        await (local?.mounted ? whileFrozen(local.mountPoint, take) : take());
        this.args.log.info({ volume: name, snapshot }, "snapshot taken");
      }),
    );
  }

  /** Detaches all unused volumes at once, before the slave is removed. @throws BadRequest when one is in use */
  async letGoOfAll(): Promise<void> {
    for (const name of this.here.keys()) await this.queue.run(name, () => this.letGo(name));
  }

  removeSnapshot(snapshot: string): Promise<void> {
    return this.args.backend.removeSnapshot(snapshot);
  }

  /** Stops all use of a volume whose lease is lost. It bypasses the queue, because a queued operation may hang. */
  async fence(name: string, cutAtMs: number): Promise<void> {
    const local = this.here.get(name);
    if (!local) return;
    await local.giveUp(cutAtMs);
    await this.forget(name);
  }

  /** Drops an unmounted volume, and detaches it if its cloud allows. */
  private async forget(name: string): Promise<void> {
    this.here.delete(name);
    try {
      await this.detachHere(name);
    } catch (error) {
      // Nothing writes to the volume any more, so the lease can be released. The next holder detaches it by force.
      this.args.log.warn({ volume: name, error: (error as Error).message }, "fenced, but not detached");
    }
  }

  /**
   * Adopts the mounts of an earlier process. A mount is kept while containers use it and its lease can be acquired.
   * @param mounted the volumes that are mounted on this slave
   * @param leaseTimeoutMs how long to wait for a lease before fencing its mount
   */
  async recoverMounts(mounted: readonly string[], leaseTimeoutMs: number): Promise<void> {
    await Promise.all(mounted.map((name) => this.queue.run(name, () => this.recoverMount(name, leaseTimeoutMs))));
  }

  /** Detaches unused volumes that the cloud still has attached here. */
  async recoverAttachments(): Promise<void> {
    const { backend, log } = this.args;
    for (const { name, attachedTo } of await backend.list()) {
      if (!attachedTo.includes(backend.server)) continue;
      await this.queue.run(name, async () => {
        if (this.here.has(name)) return;
        await this.underLease(name, () => this.detachHere(name));
        log.warn({ volume: name }, "detached: nothing used it");
      });
    }
  }

  private async recoverMount(name: string, leaseTimeoutMs: number): Promise<void> {
    const { leases, local: open, log } = this.args;
    const local = open(name);
    await local.adopt();
    this.here.set(name, local);
    try {
      await leases.acquire(name, leaseTimeoutMs);
    } catch (error) {
      log.error({ volume: name, error: (error as Error).message }, "mounted without a lease: fencing");
      await this.fence(name, performance.now() + recoveryCutMs);
      return;
    }
    log.warn({ volume: name, processes: (await local.occupancy.observe()).length }, "found mounted");
    this.watch(name, 0);
  }

  private async tryMount(
    name: string,
    id: string,
    abandoned?: AbortSignal,
  ): Promise<{ folder?: string; conflict?: string }> {
    abandoned?.throwIfAborted();
    const known = this.here.get(name);
    const local = known?.mounted && !known.isLost ? known : await this.attachAndMount(name, abandoned);
    const conflict = await local.occupancy.conflict();
    if (conflict) return { conflict };
    abandoned?.throwIfAborted();
    this.mustHold(name);
    local.occupancy.grant(id);
    return { folder: local.dataFolder };
  }

  private attachAndMount(name: string, abandoned?: AbortSignal): Promise<LocalVolume> {
    const { backend } = this.args;
    const use = async (local: LocalVolume, volume: CloudVolume, device: string) => {
      await local.mount(volume, device, (formatted) => backend.recordFormat(volume, formatted));
      await backend.mounted?.(device);
      this.watch(name, lingerMs);
      return local;
    };
    return this.attach(name, use, abandoned);
  }

  /**
   * Acquires the lease and attaches the volume, detaching it by force from a dead holder. Undoes both on failure.
   */
  private async attach<T>(
    name: string,
    use: (local: LocalVolume, volume: CloudVolume, device: string) => Promise<T>,
    abandoned?: AbortSignal,
  ): Promise<T> {
    const { backend, leases, graceMs, local: open, log } = this.args;
    const startedMs = Date.now();
    await leases.acquire(name, graceMs + stopAllowanceMs, busyHolderMs);
    const leasedMs = Date.now();
    let local: LocalVolume | undefined;
    try {
      abandoned?.throwIfAborted();
      // Fencing may have failed to unmount it when its lease was lost.
      await this.here.get(name)?.unmount();
      const volume = await this.existing(name);
      await this.detachOthers(volume);
      const detachedMs = Date.now();
      const device = await leases.whileBusy(name, "attaching", () => {
        this.mustHold(name);
        return backend.attach(volume);
      });
      local = open(name);
      this.here.set(name, local);
      this.mustHold(name);
      const attachedMs = Date.now();
      log.info(
        {
          volume: name,
          device,
          leaseMs: leasedMs - startedMs,
          detachMs: detachedMs - leasedMs,
          attachMs: attachedMs - detachedMs,
        },
        "attached",
      );
      return await use(local, volume, device);
    } catch (error) {
      // If the lease was lost, fencing is already cleaning up.
      if (!local?.isLost) {
        // The watch tries again if this unmount fails.
        this.watch(name, lingerMs);
        await this.here.get(name)?.unmount();
        await this.forget(name);
        await leases.release(name);
      }
      throw error;
    }
  }

  private mustHold(name: string): void {
    if (!this.args.leases.holds(name)) throw new Error(`the lease of volume ${name} was lost meanwhile; try again`);
  }

  /** Checks an attached volume repeatedly: releases it once nothing uses it, and until then follows its device's size. */
  private watch(name: string, afterMs: number): void {
    const { backend, log } = this.args;
    const check = async () => {
      // A call that was queued ahead of this check has scheduled a later one.
      if (this.timers.get(name) !== timer) return;
      const local = this.here.get(name);
      if (!local || local.isLost) return;
      this.watch(name, watchMs);
      if ((await local.occupancy.isVacant()) && (await local.users()).length === 0) return this.letGo(name);
      if (local.mounted) await backend.refreshSize?.(local.mounted.device);
      await local.fill();
    };
    const report = (error: Error) => log.error({ volume: name, error: error.message }, "periodic check failed");
    const timer = setTimeout(() => this.queue.run(name, check).catch(report), afterMs).unref();
    clearTimeout(this.timers.get(name));
    this.timers.set(name, timer);
  }

  /** Unmounts and detaches a volume, and releases its lease. @throws BadRequest when a container uses it */
  private async letGo(name: string): Promise<void> {
    const local = this.here.get(name);
    if (!local) return;
    if ((await local.users()).length > 0) throw new BadRequest(`volume ${name} is in use on this slave`);
    await local.unmount();
    await this.detachHere(name);
    this.here.delete(name);
    await this.args.leases.release(name);
    this.args.log.info({ volume: name }, "detached");
  }

  private async detachHere(name: string): Promise<void> {
    const { backend, leases } = this.args;
    const volume = await backend.find(name);
    if (!volume?.attachedTo.includes(backend.server)) return;
    await leases.whileBusy(name, "detaching", () => backend.detach(volume, backend.server));
  }

  /** While this slave holds the lease, any other server with the volume attached is dead or partitioned. */
  private async detachOthers(volume: CloudVolume): Promise<void> {
    const { backend, leases, log } = this.args;
    for (const server of volume.attachedTo.filter((id) => id !== backend.server)) {
      log.warn({ volume: volume.name, server }, "attached to a server without a lease: detached by force");
      const mustHold = () => this.mustHold(volume.name);
      await leases.whileBusy(volume.name, "detaching", () => {
        mustHold();
        return backend.forceDetach(volume, server, mustHold);
      });
    }
  }

  private async isThere({ name, encrypted }: VolumeSpec): Promise<boolean> {
    const volume = await this.args.backend.find(name);
    if (encrypted && volume && !volume.encrypted) {
      throw new BadRequest(`volume ${name} exists and is not encrypted: remove the option, or choose another name`);
    }
    return volume !== undefined;
  }

  private async existing(name: string): Promise<CloudVolume> {
    const volume = await this.args.backend.find(name);
    if (!volume) throw new BadRequest(`there is no volume ${name}`);
    return volume;
  }

  /** Runs `work` while holding the volume's lease. A lease that was already held is kept. */
  private async underLease<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { leases, graceMs } = this.args;
    const wasHeld = leases.holds(name);
    await leases.acquire(name, graceMs + stopAllowanceMs, busyHolderMs);
    try {
      return await work();
    } finally {
      if (!wasHeld) await leases.release(name);
    }
  }
}
