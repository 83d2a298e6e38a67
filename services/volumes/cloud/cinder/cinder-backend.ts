import { clusterTag, fileSystems, formattedTag, fsTag, volumeTags } from "@drover/lib/block-volume";
import * as z from "zod";
import {
  type Backend,
  type CloudSnapshot,
  type CloudVolume,
  type FormatRecord,
  parseFormatRecord,
  type VolumeSpec,
} from "../backend";
import { type Call, type CloudHttp, type CloudResponse, copyTimeoutMs } from "../http-call";
import type { Keystone } from "./keystone";

/** The first microversion that can extend an attached volume. */
const extendInUse = { "OpenStack-API-Version": "volume 3.42" };

/** Nova asks a guest eight times, 20 s apart, to release a disk (conf/libvirt.py). */
const normalDetachMs = 180_000;

const volumeShape = z.object({
  id: z.string(),
  name: z.string().nullable(),
  status: z.string(),
  size: z.number(),
  volume_type: z.string().nullish(),
  availability_zone: z.string().nullish(),
  encrypted: z.boolean().default(false),
  created_at: z.string().nullish(),
  metadata: z.record(z.string(), z.string()).default({}),
  attachments: z.array(z.object({ server_id: z.string(), attachment_id: z.string().optional() })).default([]),
});
type Shape = z.infer<typeof volumeShape>;

const snapshotShape = z.object({
  id: z.string(),
  name: z.string().nullable(),
  status: z.string(),
  volume_id: z.string(),
  size: z.number(),
  created_at: z.string().nullish(),
  metadata: z.record(z.string(), z.string()).default({}),
});

/** A list's pagination links. */
const links = z.array(z.object({ rel: z.string(), href: z.string() })).default([]);

export interface CinderArgs {
  http: CloudHttp;
  keystone: Keystone;
  cluster: string;
  /** Nova's id of this machine. */
  server: string;
  /** The type of a volume that specifies none. Default: the cloud's. */
  defaultType?: string;
  /** The zone of new volumes. Default: Cinder's. */
  zone?: string;
  /** A volume's block device on this machine, or undefined until it appears. */
  deviceOf: (volumeId: string) => Promise<string | undefined>;
  /** Makes the kernel read a device's size again. */
  rescan?: (device: string) => Promise<unknown>;
}

/** OpenStack: Cinder's volumes, attached by Nova. */
export class CinderBackend implements Backend {
  readonly server: string;

  constructor(private readonly args: CinderArgs) {
    this.server = args.server;
  }

  /** Only the cloud knows whether a type exists and is encrypted: see {@link create}. */
  check(): void {}

  async find(name: string): Promise<CloudVolume | undefined> {
    const found = await this.listOwned(name, "volumes", volumeShape, name);
    const [volume, second] = found.filter((candidate) => candidate.name === name);
    if (second) throw this.fail(name, "find", `two volumes have this name: ${volume?.id} and ${second.id}; rename one`);
    return volume && toVolume(volume);
  }

  async list(): Promise<CloudVolume[]> {
    return (await this.listOwned("-", "volumes", volumeShape)).map(toVolume);
  }

  async create(spec: VolumeSpec): Promise<CloudVolume> {
    const { name } = spec;
    const { body } = await this.volume(name, "POST", "/volumes", {
      body: {
        volume: {
          name,
          size: spec.sizeGb,
          // Cinder may reject a copy whose type or zone differs from its snapshot's.
          volume_type: spec.type ?? (spec.snapshot ? undefined : this.args.defaultType),
          availability_zone: spec.snapshot ? undefined : this.args.zone,
          metadata: volumeTags(this.args.cluster, spec.fs),
          snapshot_id: spec.snapshot && (await this.snapshotId(name, spec.snapshot)),
        },
      },
    });
    const { id } = z.object({ volume: z.object({ id: z.string() }) }).parse(body).volume;
    // Thick LVM and NFS copy a snapshot in full.
    const timeoutMs = spec.snapshot ? copyTimeoutMs : undefined;
    try {
      const created = await this.waitFor(name, id, "available", ({ status }) => status === "available", timeoutMs);
      if (spec.encrypted && !created.encrypted) {
        const type = created.volume_type ?? "the default type";
        throw this.fail(name, "create", `volumes of ${type} are not encrypted: choose a type that is`);
      }
      return toVolume(created);
    } catch (error) {
      // Cinder refuses to delete a volume that it is still creating.
      await this.remove({ name, id }).catch(() => {});
      throw error;
    }
  }

  /** Thick LVM overwrites a volume before it is deleted. */
  async remove({ name, id }: Pick<CloudVolume, "name" | "id">): Promise<void> {
    await this.volume(name, "DELETE", `/volumes/${id}`, { accept: [404] });
    await this.waitUntilDeleted(name, id, async () => {
      const { status, body } = await this.volume(name, "GET", `/volumes/${id}`, { accept: [404] });
      return status === 404 ? undefined : z.object({ volume: volumeShape }).parse(body).volume.status;
    });
  }

  async attach({ name, id }: CloudVolume): Promise<string> {
    const here = (volume: Shape) => volume.attachments.some(({ server_id }) => server_id === this.server);
    // Nova's response does not distinguish a pending attachment from a rejected one, so check the volume first.
    const ready = await this.waitFor(
      name,
      id,
      "available, or in use by this server",
      (volume) => volume.status === "available" || (volume.status === "in-use" && here(volume)),
    );
    if (!here(ready)) {
      const path = `/servers/${this.server}/os-volume_attachments`;
      // Nova responds only when the server's other attachments and detachments have finished.
      const timeoutMs = this.args.http.timings.changeTimeoutMs;
      await this.compute(name, "POST", path, { body: { volumeAttachment: { volumeId: id } }, timeoutMs });
      await this.waitFor(name, id, "in use by this server", (volume) => {
        // The volume is reserved by now, so this means that Nova has given up.
        if (volume.status === "available") throw this.fail(name, "attach", undoneAttachment(this.server));
        return volume.status === "in-use" && here(volume);
      });
    }
    // The API's device name is only the hypervisor's guess, so use the disk's serial number.
    return this.args.http.until(
      name,
      `the disk with serial number ${id.slice(0, 20)}`,
      () => this.args.deviceOf(id),
      () => "no such disk",
    );
  }

  /** Updates the volume itself, since the credential's access rules exclude `/metadata`. That replaces all keys. */
  async recordFormat({ name, id }: CloudVolume, formatted: FormatRecord): Promise<void> {
    const metadata = { ...(await this.get(name, id)).metadata, [formattedTag]: formatted };
    await this.volume(name, "PUT", `/volumes/${id}`, { body: { volume: { metadata } } });
  }

  async refreshSize(device: string): Promise<void> {
    await this.args.rescan?.(device);
  }

  async detach({ name, id }: CloudVolume, server: string, timeoutMs?: number): Promise<void> {
    await this.compute(name, "DELETE", `/servers/${server}/os-volume_attachments/${id}`, { accept: [404] });
    await this.waitFor(name, id, `not attached to ${server}`, isDetachedFrom(server), timeoutMs);
  }

  /**
   * Nova cannot detach from a dead or unresponsive server, so Cinder is told to drop the attachment. Clouds may reserve
   * that for operators, or reject it (409) while the server exists. Deleting the server then frees the volume.
   */
  async forceDetach(volume: CloudVolume, server: string, mustHold: () => void): Promise<void> {
    const { name, id } = volume;
    try {
      await this.detach(volume, server, Math.min(normalDetachMs, this.args.http.timings.changeTimeoutMs));
    } catch (error) {
      const { attachments } = await this.get(name, id);
      const left = attachments.find(({ server_id }) => server_id === server);
      if (!left) return;
      mustHold();
      const action = { "os-force_detach": { attachment_id: left.attachment_id, connector: {} } };
      const { status } = await this.volume(name, "POST", `/volumes/${id}/action`, { body: action, accept: [403, 409] });
      if (status === 403 || status === 409) {
        throw this.fail(
          name,
          "os-force_detach",
          `it is attached to server ${server}: run \`openstack server delete ${server}\`, or an operator has to detach it from ${server}. A normal detach failed: ${(error as Error).message}`,
        );
      }
      await this.waitFor(name, id, `not attached to ${server}`, isDetachedFrom(server));
    }
  }

  async grow({ name, id }: CloudVolume, sizeGb: number): Promise<void> {
    const body = { "os-extend": { new_size: sizeGb } };
    await this.volume(name, "POST", `/volumes/${id}/action`, { body, headers: extendInUse });
    const done = ["available", "in-use"];
    await this.waitFor(name, id, `${sizeGb} GB`, ({ size, status }) => size >= sizeGb && done.includes(status));
  }

  async snapshot({ name, id }: CloudVolume, snapshot: string): Promise<void> {
    if (await this.findSnapshot(name, snapshot))
      throw this.fail(name, "snapshot", `snapshot ${snapshot} already exists`);
    const metadata = { [clusterTag]: this.args.cluster };
    await this.volume(name, "POST", "/snapshots", {
      body: { snapshot: { volume_id: id, name: snapshot, force: true, metadata } },
    });
    let status = "";
    await this.args.http.until(
      name,
      `snapshot ${snapshot}`,
      async () => {
        status = (await this.findSnapshot(name, snapshot))?.status ?? "not found";
        if (status.startsWith("error")) throw this.fail(name, "snapshot", `${snapshot} is in state ${status}`);
        return status === "available" || undefined;
      },
      () => status,
    );
  }

  async snapshots(): Promise<CloudSnapshot[]> {
    const [found, volumes] = await Promise.all([this.listOwned("-", "snapshots", snapshotShape), this.list()]);
    return found.map(({ name, volume_id, size, created_at }) => ({
      name: name ?? "",
      volume: volumes.find(({ id }) => id === volume_id)?.name,
      sizeGb: size,
      createdAt: utc(created_at),
    }));
  }

  async removeSnapshot(snapshot: string): Promise<void> {
    await this.volume("-", "DELETE", `/snapshots/${await this.snapshotId("-", snapshot)}`);
    await this.waitUntilDeleted(
      "-",
      `snapshot ${snapshot}`,
      async () => (await this.findSnapshot("-", snapshot))?.status,
    );
  }

  private async findSnapshot(volume: string, snapshot: string) {
    const found = await this.listOwned(volume, "snapshots", snapshotShape, snapshot);
    return found.find(({ name }) => name === snapshot);
  }

  private async snapshotId(volume: string, snapshot: string): Promise<string> {
    const found = await this.findSnapshot(volume, snapshot);
    if (!found) throw this.fail(volume, "find snapshot", `this cluster has no snapshot ${snapshot}`);
    return found.id;
  }

  /** This cluster's volumes or snapshots, from all pages. @param name filters by name */
  private async listOwned<T extends { metadata: Record<string, string> }>(
    volume: string,
    kind: "volumes" | "snapshots",
    shape: z.ZodType<T>,
    name?: string,
  ): Promise<T[]> {
    const found: T[] = [];
    const first = `/${kind}/detail${name === undefined ? "" : `?name=${encodeURIComponent(name)}`}`;
    for (let path: string | undefined = first; path !== undefined; ) {
      const body = z.record(z.string(), z.unknown()).parse((await this.volume(volume, "GET", path)).body);
      found.push(...z.array(shape).parse(body[kind]));
      path = links.parse(body[`${kind}_links`]).find(({ rel }) => rel === "next")?.href;
    }
    return found.filter(({ metadata }) => metadata[clusterTag] === this.args.cluster);
  }

  private async get(name: string, id: string): Promise<Shape> {
    const { body } = await this.volume(name, "GET", `/volumes/${id}`);
    return z.object({ volume: volumeShape }).parse(body).volume;
  }

  /** Polls until the condition holds. @throws CloudError as soon as the volume is in an error state */
  private async waitFor(
    name: string,
    id: string,
    what: string,
    holds: (volume: Shape) => boolean,
    timeoutMs?: number,
  ): Promise<Shape> {
    let status = "";
    return this.args.http.until(
      name,
      `${id} to be ${what}`,
      async () => {
        const volume = await this.get(name, id);
        status = volume.status;
        if (holds(volume)) return volume;
        if (status.startsWith("error")) throw this.fail(name, what, `volume ${id} is in state ${status}`);
        return undefined;
      },
      () => `status ${status}`,
      timeoutMs,
    );
  }

  /** Cinder makes a volume or a snapshot available again if its back end still needs it. */
  private async waitUntilDeleted(name: string, what: string, statusOf: () => Promise<string | undefined>) {
    const isDeleted = async () => {
      const status = await statusOf();
      if (status === undefined) return true;
      if (status === "deleting") return undefined;
      const advice = status === "available" ? ": remove the volumes that were created from it first" : "";
      throw this.fail(name, "remove", `Cinder has kept ${what} in state ${status}${advice}`);
    };
    await this.args.http.until(name, `${what} to be removed`, isDeleted, () => "status deleting", copyTimeoutMs);
  }

  private volume(
    volume: string,
    method: Call["method"],
    path: string,
    more: Partial<Call> = {},
  ): Promise<CloudResponse> {
    return this.args.keystone.call("volume", path, { volume, method, ...more });
  }

  private compute(
    volume: string,
    method: Call["method"],
    path: string,
    more: Partial<Call> = {},
  ): Promise<CloudResponse> {
    return this.args.keystone.call("compute", path, { volume, method, ...more });
  }

  private fail(volume: string, call: string, detail: string) {
    return this.args.http.error(volume, call, detail);
  }
}

function undoneAttachment(server: string): string {
  return `the hypervisor did not attach it; see \`openstack server event list ${server}\`. A q35 machine has room for only one or two more disks, unless its image has hw_disk_bus=scsi and hw_scsi_model=virtio-scsi`;
}

function isDetachedFrom(server: string): (volume: Shape) => boolean {
  return ({ attachments, status }) =>
    status !== "detaching" && !attachments.some(({ server_id }) => server_id === server);
}

/** Cinder's timestamps are UTC, but have no zone suffix. */
function utc(time: string | null | undefined): string | undefined {
  return time ? `${time.replace(/Z?$/, "")}Z` : undefined;
}

function toVolume(shape: Shape): CloudVolume {
  const { id, name, size, volume_type, availability_zone, encrypted, created_at, metadata, attachments } = shape;
  const fs = fileSystems.find((known) => known === metadata[fsTag]) ?? "ext4";
  return {
    id,
    name: name ?? "",
    sizeGb: size,
    fs,
    formatted: parseFormatRecord(metadata[formattedTag], fs),
    type: volume_type ?? undefined,
    zone: availability_zone ?? undefined,
    encrypted,
    createdAt: utc(created_at),
    attachedTo: attachments.map(({ server_id }) => server_id),
  };
}
