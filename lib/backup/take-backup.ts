import { fileSystems } from "../block-volume";
import { retry } from "../poll";
import type { ChronosPlacement } from "../remote/chronos";
import { withZooKeeper } from "../remote/zookeeper";
import { useReadyTimeout } from "../ssh/timeouts";
import { type Inventory, NoSlaves, OutdatedDriver, readInventory } from "../volumes/block-inventory";
import { backupTimeoutMs, newBackupId } from "./backup-id";
import { blockSource, removeLeftovers } from "./block-volumes";
import { backupBlocker } from "./blocker";
import { type Archive, backupFormat, type Contents, type Manifest, type SavedState } from "./contents";
import { readClusterId, readDefinitions } from "./definitions";
import type { BackupLabel, Destination } from "./destination";
import { type MachineAccess, reachableFirst, retryAfterSshTimeouts } from "./machine-access";
import {
  describePersistent,
  isOwned,
  persistentSource,
  readPersistentVolumes,
  selectPersistentVolumes,
} from "./persistent-volumes";
import { type SavedVolume, saveVolume, type VolumeSource } from "./save-volume";
import { sharedSource } from "./shared-volume";
import { skippedApps, skippedVolumes } from "./skips";

/** What a backup needs to know from the environment's file. */
export interface ClusterFacts {
  environment: string;
  chronos: ChronosPlacement;
  hasSharedVolume: boolean;
  hasSlaves: boolean;
  /** Scales the SSH timeouts. Commands have done that already. */
  readyTimeoutSeconds?: number;
}

export interface BackupRequest extends ClusterFacts {
  access: MachineAccess;
  destination: Destination;
  scheduled: boolean;
  /** Names that `isSkipName` accepts. */
  skip?: readonly string[];
  /** Undefined is reported as not saved. */
  readState(): Promise<SavedState | undefined>;
  progress(line: string): void;
  signal?: AbortSignal;
}

export interface BackupResult extends Contents {
  encrypted: boolean;
  /** False when it lacks volumes or the state, which a backup normally has. */
  isComplete: boolean;
  /** Bytes of the volumes that the destination did not have yet. */
  addedBytes: number;
}

class BackupRun {
  private readonly notSaved: Manifest["notSaved"] = [];
  private readonly failure = new AbortController();
  private readonly signal: AbortSignal;
  private addedBytes = 0;
  private isComplete: boolean;

  constructor(
    private readonly request: BackupRequest,
    signal: AbortSignal,
  ) {
    this.signal = AbortSignal.any([signal, this.failure.signal]);
    this.isComplete = !request.skip?.length;
  }

  async run(): Promise<BackupResult> {
    const { access, destination, environment, scheduled, chronos, hasSharedVolume } = this.request;
    const startedAt = new Date();
    const [, cluster] = await this.together([
      this.withRetries(() => this.assertNotRestoring()),
      this.withRetries(() => readClusterId(access.core)),
    ] as const);
    const label = { id: newBackupId(startedAt), environment, cluster, scheduled };
    const prepared = destination.prepare();
    const [definitions, state, blockVolumes, sharedVolume, persistentVolumes] = await this.together([
      this.withRetries(() => readDefinitions(access, chronos)),
      this.withRetries(() => this.request.readState()),
      this.saveBlockVolumes(label, prepared),
      hasSharedVolume ? this.saveSharedVolume(label, prepared) : Promise.resolve(undefined),
      this.savePersistentVolumes(label, prepared),
      prepared,
    ] as const);
    if (!state) this.lack("the Pulumi state", "the cluster has no copy of it; run drover up");
    const hasSnapshots = [...blockVolumes, sharedVolume, ...persistentVolumes].some((archive) => archive?.snapshot);
    const manifest: Manifest = {
      // The way back from an upgrade is to restore, with the earlier release, a backup of its cluster.
      format: hasSnapshots ? backupFormat : 2,
      id: label.id,
      environment,
      cluster,
      createdAt: startedAt.toISOString(),
      blockVolumes,
      sharedVolume,
      persistentVolumes,
      notSaved: this.notSaved,
      ...(!this.isComplete && { incomplete: true }),
    };
    this.signal.throwIfAborted();
    await destination.commit(label, { manifest, definitions, state });
    const { isComplete, addedBytes } = this;
    return { manifest, definitions, state, isComplete, encrypted: destination.encrypted, addedBytes };
  }

  /** The first failure stops the other tasks. It waits for all, so that none still runs when the backup is discarded. */
  private async together<T extends readonly unknown[]>(tasks: { [K in keyof T]: Promise<T[K]> }): Promise<T> {
    await Promise.all(tasks.map((task) => task.catch((error: Error) => this.failure.abort(error))));
    this.signal.throwIfAborted();
    return Promise.all(tasks) as Promise<T>;
  }

  private withRetries<T>(step: (attempt: number) => Promise<T>): Promise<T> {
    return retryAfterSshTimeouts(step, { progress: this.request.progress, signal: this.signal });
  }

  private async assertNotRestoring(): Promise<void> {
    const check = () => withZooKeeper(this.request.access.core, backupBlocker);
    const blocker = await retry(check, { timeoutMs: 60_000, intervalMs: 1_000 });
    if (blocker) throw new Error(blocker);
  }

  private skip(what: string, why: string): void {
    this.notSaved.push({ what, why });
  }

  private lack(what: string, why: string): void {
    this.skip(what, why);
    this.isComplete = false;
  }

  private async listBlockVolumes(): Promise<Inventory | undefined> {
    if (this.request.skip?.includes("block-volumes")) {
      this.skip("block volumes", "skipped on request");
      return undefined;
    }
    try {
      return await this.withRetries(() => readInventory(this.request.access));
    } catch (error) {
      const isWithoutSlaves = error instanceof NoSlaves && !this.request.hasSlaves;
      if (!isWithoutSlaves && !(error instanceof OutdatedDriver)) {
        throw new Error(`${(error as Error).message}\nTo go without them, use: drover backup --skip block-volumes`);
      }
      const why = isWithoutSlaves
        ? "the cluster has no slave to read them"
        : "the volume driver is too old to list them";
      this.lack("block volumes", why);
      return undefined;
    }
  }

  private async saveBlockVolumes(label: BackupLabel, prepared: Promise<void>): Promise<Manifest["blockVolumes"]> {
    const { access } = this.request;
    const inventory = await this.listBlockVolumes();
    if (!inventory) return [];
    await this.withRetries(() => removeLeftovers(access, inventory));
    const saved: Manifest["blockVolumes"] = [];
    const names = inventory.volumes.map(({ name }) => name);
    const skipped = skippedVolumes(this.request.skip ?? [], names);
    await prepared;
    for (const [index, name] of names.entries()) {
      if (skipped.includes(name)) {
        this.skip(`block volume ${name}`, "skipped on request");
        continue;
      }
      await this.withRetries(async (attempt) => {
        // The volume may have moved or been deleted while the earlier ones were copied.
        const current = index === 0 && attempt === 1 ? inventory : await readInventory(access);
        const volume = current.volumes.find((candidate) => candidate.name === name);
        if (!volume) return this.skip(`block volume ${name}`, "it was deleted during the backup");
        const archive = await this.save(label, blockSource(access, current, volume, `${label.id}-${index}-${attempt}`));
        const fs = fileSystems.find((known) => known === volume.fs) ?? "ext4";
        saved.push({ ...archive, name, sizeGb: volume.sizeGb, fs, encrypted: volume.encrypted });
      });
    }
    return saved;
  }

  private saveSharedVolume(label: BackupLabel, prepared: Promise<void>): Promise<Archive> {
    return this.withRetries(async () => {
      const source = await sharedSource(this.request.access);
      await prepared;
      return this.save(label, source);
    });
  }

  private async savePersistentVolumes(label: BackupLabel, prepared: Promise<void>) {
    const { access, skip = [] } = this.request;
    const list = () => this.withRetries(() => readPersistentVolumes(access.core));
    const inventory = await list();
    const apps = [...new Set(inventory.instances?.filter(isOwned).map(({ appId }) => appId))];
    const { volumes, notSaved, isComplete } = selectPersistentVolumes(inventory, skippedApps(skip, apps));
    this.notSaved.push(...notSaved);
    this.isComplete &&= isComplete;
    await prepared;
    const saved: NonNullable<Manifest["persistentVolumes"]> = [];
    for (const volume of volumes) {
      const { facts } = volume;
      const read = this.withRetries(() => this.save(label, persistentSource(access, volume)));
      await read.catch(() => this.signal.throwIfAborted());
      // A volume that was destroyed while it was read would look complete, but lack files.
      const owned = (await list()).instances?.filter((each) => isOwned(each) && each.appId === facts.app) ?? [];
      if (owned.some(({ instanceId }) => instanceId === facts.instanceId)) saved.push({ ...(await read), ...facts });
      else if (owned.length === 0) this.skip(describePersistent(facts), "it was deleted during the backup");
      else this.lack(describePersistent(facts), "it was moved or deleted during the backup");
    }
    return saved;
  }

  private async save(label: BackupLabel, source: VolumeSource): Promise<Omit<SavedVolume, "addedBytes" | "missed">> {
    const { destination, progress } = this.request;
    const {
      addedBytes,
      missed = [],
      ...archive
    } = await saveVolume(source, { destination, label, progress, signal: this.signal });
    this.addedBytes += addedBytes;
    for (const path of missed)
      this.lack(`${JSON.stringify(path)} on ${source.what}`, "it was replaced whenever it was read");
    return archive;
  }
}

/**
 * Takes a complete backup, or none. Memory use does not depend on the size of the volumes.
 * @throws Error when anything cannot be read or written; what was written until then is removed
 */
export async function takeBackup(request: BackupRequest): Promise<BackupResult> {
  if (request.readyTimeoutSeconds) useReadyTimeout(request.readyTimeoutSeconds);
  const stop = new AbortController();
  const timeout = new Error(`the backup did not finish within ${backupTimeoutMs / 3_600_000} hours`);
  const timer = setTimeout(() => stop.abort(timeout), backupTimeoutMs);
  const signal = request.signal ? AbortSignal.any([request.signal, stop.signal]) : stop.signal;
  try {
    const core = await retryAfterSshTimeouts(() => reachableFirst(request.access.core), { ...request, signal });
    const access = { ...request.access, core };
    return await new BackupRun({ ...request, access }, signal).run();
  } catch (error) {
    await request.destination
      .discard()
      .catch((cause: Error) => request.progress(`cannot remove the incomplete backup: ${cause.message}`));
    throw new Error(`${(error as Error).message}\nNo backup was saved.`, { cause: error });
  } finally {
    clearTimeout(timer);
  }
}
