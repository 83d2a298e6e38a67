import type { ComputeManagementClient, CreationData, Disk, Resource, Snapshot } from "@azure/arm-compute";
import { maxSizeGb } from "@drover/lib/azure-disk";
import { clusterTag, fileSystems, formattedTag, fsTag, volumeTags } from "@drover/lib/block-volume";
import { BadRequest } from "../../bad-request";
import {
  type Backend,
  type CloudSnapshot,
  type CloudVolume,
  type FormatRecord,
  parseFormatRecord,
  type VolumeSpec,
} from "../backend";
import type { CloudError } from "../cloud-error";
import { type CloudHttp, copyTimeoutMs } from "../http-call";
import { type ChangeOptions, DataDisks, type DiskChange, isSame } from "./data-disks";
import type { Management, OwnMachine } from "./management";

/** In a region with zones, a task's volume must be able to follow it to any zone. */
const defaultSku = { inZone: "StandardSSD_ZRS", zoneless: "StandardSSD_LRS" } as const;

/** Only this type and Ultra can be created from a snapshot with 4 KiB sectors, which they have by default. */
const largeSectors = { bytes: 4096, sku: "PremiumV2_LRS" } as const;

/** Microsoft's azuredisk-csi-driver waits this long before it uses force, which can leave a machine in a failed state. */
const normalDetachMs = 240_000;

/** A detach fails with these when the member is being deleted, or a forced detach has overtaken it. Both free the disk. */
const detachedOtherwise = /not an active Virtual Machine Scale Set VM instanceId|DataDisksForceDetached/i;

export interface AzureDiskArgs {
  http: CloudHttp;
  management: Management;
  machine: OwnMachine;
  cluster: string;
  /** The block device at a LUN of this machine, or undefined until it appears. */
  deviceOf: (lun: number) => Promise<string | undefined>;
  /** Makes the kernel reread a device's size. @returns the size in GB */
  rescan: (device: string) => Promise<number>;
}

/** Azure managed disks, in this machine's resource group. */
export class AzureDiskBackend implements Backend {
  readonly server: string;
  private readonly group: string;
  private readonly dataDisks: DataDisks;

  constructor(private readonly args: AzureDiskArgs) {
    this.server = args.machine.id.toLowerCase();
    this.group = args.machine.group;
    this.dataDisks = new DataDisks(args.http, args.management);
  }

  /** Managed disks are always encrypted at rest, so only the size can be invalid. */
  check({ sizeGb }: Pick<VolumeSpec, "sizeGb">): void {
    if (sizeGb > maxSizeGb) throw new BadRequest(`invalid size ${sizeGb}: managed disks have at most ${maxSizeGb} GB`);
  }

  async find(name: string): Promise<CloudVolume | undefined> {
    const disk = await this.read(name);
    if (!disk) return undefined;
    if (!this.owns(disk)) {
      const detail = `the disk does not belong to this cluster; to adopt it, tag it ${clusterTag}=${this.args.cluster}`;
      throw this.args.http.error(name, "find", detail);
    }
    return toVolume(disk);
  }

  async list(): Promise<CloudVolume[]> {
    return (await this.listOwned(({ disks }) => disks.listByResourceGroup(this.group))).map(toVolume);
  }

  async snapshots(): Promise<CloudSnapshot[]> {
    return (await this.listOwned(({ snapshots }) => snapshots.listByResourceGroup(this.group))).map(toSnapshot);
  }

  async create({ name, sizeGb, fs, type, snapshot }: VolumeSpec): Promise<CloudVolume> {
    const { machine, cluster, management, http } = this.args;
    const source = snapshot === undefined ? undefined : await this.completedSnapshot(name, snapshot);
    const logicalSectorSize = source?.creationData?.logicalSectorSize;
    const usualSku = machine.zone ? defaultSku.inZone : defaultSku.zoneless;
    const sku = type ?? (logicalSectorSize === largeSectors.bytes ? largeSectors.sku : usualSku);
    const creationData: CreationData = source
      ? { createOption: "Copy", sourceResourceId: source.id, ...(sku === largeSectors.sku && { logicalSectorSize }) }
      : { createOption: "Empty" };
    const disk: Disk = {
      location: machine.location,
      // A zone-redundant disk must have no zone.
      zones: machine.zone && !/_ZRS$/i.test(sku) ? [machine.zone] : undefined,
      sku: { name: sku },
      tags: volumeTags(cluster, fs),
      creationData,
      diskSizeGB: sizeGb,
    };
    await management.change(
      name,
      "create",
      ({ disks }, options) => disks.beginCreateOrUpdate(this.group, name, disk, options),
      source && copyTimeoutMs,
    );
    return http.until(
      name,
      "the disk to exist",
      () => this.find(name),
      () => "no such disk",
    );
  }

  /** Azure returns 204 for a disk that does not exist. */
  remove({ name }: CloudVolume): Promise<void> {
    return this.args.management.change(name, "remove", ({ disks }, options) =>
      disks.beginDelete(this.group, name, options),
    );
  }

  async attach({ name, id }: CloudVolume): Promise<string> {
    const { http, deviceOf } = this.args;
    const ownLun = () => this.dataDisks.lunOf(name, this.server, id);
    // An attach that fails after Azure has accepted it can leave the disk in the machine's model, but not attached.
    const unlist = async () => {
      if ((await ownLun()) !== undefined) await this.detachFrom(name, this.server, { detach: id });
    };
    const isAttached = (await ownLun()) !== undefined && holderOf(await this.read(name)) === this.server;
    if (!isAttached) {
      await unlist();
      await this.waitUntilFree(name, (holder) => holder === undefined || holder === this.server);
      await this.dataDisks.change(name, this.server, { attach: id }).catch(async (error: Error) => {
        // If this fails too, the next attach tries again.
        await unlist().catch(() => {});
        throw error;
      });
    }
    const lun = await http.until(name, "a LUN on this machine", ownLun, () => "not in its list of disks");
    return http.until(
      name,
      `a disk at LUN ${lun}`,
      () => deviceOf(lun),
      () => "no such disk",
    );
  }

  /** An update replaces all tags, so it repeats the others. */
  async recordFormat({ name }: CloudVolume, formatted: FormatRecord): Promise<void> {
    const disk = await this.read(name);
    if (!disk) throw this.args.http.error(name, "record format", "the disk no longer exists");
    await this.args.management.change(name, "record format", ({ disks }, options) =>
      disks.beginUpdate(this.group, name, { tags: { ...disk.tags, [formattedTag]: formatted } }, options),
    );
  }

  async refreshSize(device: string): Promise<void> {
    await this.args.rescan(device);
  }

  detach({ name, id }: CloudVolume, server: string): Promise<void> {
    return this.detachFrom(name, server, { detach: id });
  }

  forceDetach({ name, id }: CloudVolume, server: string, mustHold: () => void): Promise<void> {
    return this.detachFrom(name, server, { detach: id }, { mustHold, timeoutMs: normalDetachMs }).catch(() =>
      this.detachFrom(name, server, { detach: id, detachOption: "ForceDetach" }, { mustHold }),
    );
  }

  async grow({ name, id, attachedTo }: CloudVolume, sizeGb: number): Promise<void> {
    this.check({ sizeGb });
    await this.args.management.change(name, "grow", ({ disks }, options) =>
      disks.beginUpdate(this.group, name, { diskSizeGB: sizeGb }, options),
    );
    if (attachedTo.includes(this.server)) await this.waitForSize(name, id, sizeGb);
  }

  async snapshot({ name, id }: CloudVolume, snapshot: string): Promise<void> {
    const { machine, cluster, management, http } = this.args;
    if (await this.readSnapshot(name, snapshot)) {
      throw http.error(name, "snapshot", `snapshot ${snapshot} already exists`);
    }
    const wanted: Snapshot = {
      location: machine.location,
      tags: { [clusterTag]: cluster },
      creationData: { createOption: "Copy", sourceResourceId: id },
      incremental: true,
    };
    await management.change(name, `snapshot ${snapshot}`, ({ snapshots }, options) =>
      snapshots.beginCreateOrUpdate(this.group, snapshot, wanted, options),
    );
  }

  async removeSnapshot(snapshot: string): Promise<void> {
    await this.ownSnapshot("-", snapshot);
    await this.args.management.change("-", `remove snapshot ${snapshot}`, ({ snapshots }, options) =>
      snapshots.beginDelete(this.group, snapshot, options),
    );
  }

  private owns({ tags }: Resource): boolean {
    return tags?.[clusterTag] === this.args.cluster;
  }

  private listOwned<T extends Resource>(list: (client: ComputeManagementClient) => AsyncIterable<T>): Promise<T[]> {
    return this.args.management.call("-", async (client) => {
      const found: T[] = [];
      for await (const item of list(client)) if (this.owns(item)) found.push(item);
      return found;
    });
  }

  private read(name: string): Promise<Disk | undefined> {
    return this.args.management.find(name, ({ disks }) => disks.get(this.group, name));
  }

  private readSnapshot(volume: string, snapshot: string): Promise<Snapshot | undefined> {
    return this.args.management.find(volume, ({ snapshots }) => snapshots.get(this.group, snapshot));
  }

  /** @throws CloudError when it is missing or belongs to another cluster */
  private async ownSnapshot(volume: string, snapshot: string): Promise<Snapshot> {
    const found = await this.readSnapshot(volume, snapshot);
    if (found && this.owns(found)) return found;
    throw this.args.http.error(volume, "find snapshot", `this cluster has no snapshot ${snapshot}`);
  }

  /** A snapshot of a Premium SSD v2 or an Ultra Disk cannot be used until Azure has copied its data in the background. */
  private completedSnapshot(volume: string, snapshot: string): Promise<Snapshot> {
    let percent = 0;
    const completed = async () => {
      const found = await this.ownSnapshot(volume, snapshot);
      percent = found.completionPercent ?? 100;
      return percent >= 100 ? found : undefined;
    };
    return this.args.http.until(
      volume,
      `snapshot ${snapshot} to complete`,
      completed,
      () => `${percent}%`,
      copyTimeoutMs,
    );
  }

  /** Rescans until the kernel shows the new size, because Azure does not notify a running machine. */
  private async waitForSize(name: string, id: string, sizeGb: number): Promise<void> {
    const { http, deviceOf, rescan } = this.args;
    let seenGb: number | undefined;
    await http.until(
      name,
      `the disk to show ${sizeGb} GB`,
      async () => {
        const lun = await this.dataDisks.lunOf(name, this.server, id);
        const device = lun === undefined ? undefined : await deviceOf(lun);
        seenGb =
          device === undefined
            ? undefined
            : await rescan(device).catch((error: Error) => {
                throw http.error(name, "grow", error.message);
              });
        return (seenGb ?? 0) >= sizeGb || undefined;
      },
      () => (seenGb === undefined ? "no such disk" : `${seenGb} GB`),
    );
  }

  /** A deleted machine counts as detached. */
  private async detachFrom(name: string, server: string, change: DiskChange, options?: ChangeOptions): Promise<void> {
    await this.dataDisks.change(name, server, change, options).catch((error: CloudError) => {
      const isDeleted = error.status === 404 && !isSame(server, this.server);
      if (!isDeleted && !detachedOtherwise.test(error.message)) throw error;
    });
    await this.waitUntilFree(name, (holder) => !isSame(holder, server));
  }

  private async waitUntilFree(name: string, isFree: (holder: string | undefined) => boolean): Promise<void> {
    let seen = "";
    await this.args.http.until(
      name,
      "the disk to be free",
      async () => {
        const disk = await this.read(name);
        seen = disk ? `${disk.diskState}, managed by ${holderOf(disk) ?? "nobody"}` : "gone";
        return !disk || isFree(holderOf(disk)) || undefined;
      },
      () => seen,
    );
  }
}

/** A disk names a scale set member as `…/virtualMachines/<set>_4`, but the API accepts only `…/virtualMachines/4`. */
function holderOf(disk: Disk | undefined): string | undefined {
  const id = disk?.managedBy
    ?.toLowerCase()
    .replace(/(\/virtualmachinescalesets\/[^/]+\/virtualmachines\/)[^/]+_(\d+)$/, "$1$2");
  return id || undefined;
}

function toVolume(disk: Disk): CloudVolume {
  const { id = "", name = "", sku, tags, diskSizeGB = 0, timeCreated } = disk;
  const fs = fileSystems.find((known) => known === tags?.[fsTag]) ?? "ext4";
  const holder = holderOf(disk);
  return {
    id,
    name: name.toLowerCase(),
    sizeGb: diskSizeGB,
    fs,
    formatted: parseFormatRecord(tags?.[formattedTag], fs),
    type: sku?.name,
    zone: disk.zones?.[0],
    encrypted: true,
    createdAt: timeCreated?.toISOString(),
    attachedTo: holder ? [holder] : [],
  };
}

function toSnapshot({ name = "", diskSizeGB = 0, timeCreated, creationData }: Snapshot): CloudSnapshot {
  const volume = creationData?.sourceResourceId?.split("/").at(-1)?.toLowerCase();
  return { name, volume, sizeGb: diskSizeGB, createdAt: timeCreated?.toISOString() };
}
