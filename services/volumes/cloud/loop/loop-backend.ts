import { mkdtemp, rmdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { BadRequest } from "../../bad-request";
import { command } from "../../kernel/command";
import { shutDown } from "../../kernel/file-system";
import type { Backend, CloudSnapshot, CloudVolume, FormatRecord, VolumeSpec } from "../backend";
import { CloudError } from "../cloud-error";
import { bind, devicesOf, refreshSize, unbind } from "./loop-devices";
import { VolumeFolder } from "./volume-folder";

/** How long the kernel may take to release an unused loop device. A killed machine's mounts disappear with a delay. */
const unbindTimeoutMs = 3_000;

const pollMs = 50;

/** Block storage as image files in a folder that all machines share. Attaching binds a loop device. */
export class LoopBackend implements Backend {
  private readonly folder: VolumeFolder;

  /** @param server this machine's name, unique among those that share the folder */
  constructor(
    root: string,
    readonly server: string,
  ) {
    this.folder = new VolumeFolder(root);
  }

  check({ type, encrypted }: VolumeSpec): void {
    if (type !== undefined && type !== "thin" && type !== "thick") {
      throw new BadRequest(`type ${JSON.stringify(type)} is invalid: the loop backend has thin and thick`);
    }
    if (encrypted) throw new BadRequest("the loop backend cannot encrypt: remove the option encrypted");
  }

  find(name: string): Promise<CloudVolume | undefined> {
    return this.folder.read(name);
  }

  async list(): Promise<CloudVolume[]> {
    const volumes = await Promise.all((await this.folder.names()).map((name) => this.folder.read(name)));
    return volumes.filter((volume) => volume !== undefined);
  }

  async create(spec: VolumeSpec): Promise<CloudVolume> {
    if (spec.snapshot !== undefined) {
      const sizeGb = await this.folder.snapshotSizeGb(spec.snapshot);
      if (sizeGb === undefined) throw new BadRequest(`there is no snapshot ${spec.snapshot}`);
      if (sizeGb > spec.sizeGb) throw new BadRequest(`snapshot ${spec.snapshot} needs ${sizeGb} GB`);
    }
    return this.call(spec.name, "create", async () => {
      await this.folder.create(spec);
      const volume = await this.folder.read(spec.name);
      if (!volume) throw new Error("it was deleted meanwhile");
      return volume;
    });
  }

  remove({ name }: CloudVolume): Promise<void> {
    return this.call(name, "remove", async () => {
      if ((await this.unbindAll(name)).length > 0) throw new Error("it is in use: stop what uses it first");
      await this.folder.remove(name);
    });
  }

  attach({ name }: CloudVolume): Promise<string> {
    return this.call(name, "attach", async () => {
      const holder = await this.folder.claimFor(name, this.server);
      if (holder !== this.server) throw new Error(`it is attached to ${holder}`);
      const image = this.folder.image(name);
      return (await devicesOf(image))[0] ?? (await bind(image));
    });
  }

  /** Ties the binding to the mount, so that a killed machine leaves no bound loop device behind. */
  mounted(device: string): Promise<void> {
    return unbind(device);
  }

  recordFormat({ name }: CloudVolume, formatted: FormatRecord): Promise<void> {
    return this.call(name, "record format", () => this.folder.recordFormat(name, formatted));
  }

  detach({ name }: CloudVolume, server: string): Promise<void> {
    return this.call(name, "detach", async () => {
      const bound = await this.unbindAll(name);
      if (bound.length > 0) throw new Error(`${bound.join(", ")} is still in use`);
      await this.folder.disclaim(name, server);
    });
  }

  /**
   * A dead machine's mounts are gone, which unbinds its device. A partitioned or frozen machine still has the file
   * system mounted. That is shut down, and the data moves to a new file, so that not even the unmount's last write
   * reaches it.
   */
  forceDetach({ name }: CloudVolume, server: string): Promise<void> {
    return this.call(name, "force detach", async () => {
      for (const device of await this.unbindAll(name)) {
        await shutDownEverywhere(device);
        await this.folder.replaceImage(name);
        await refreshSize(device);
      }
      await this.folder.disclaim(name, server);
    });
  }

  grow({ name }: CloudVolume, sizeGb: number): Promise<void> {
    return this.call(name, "grow", async () => {
      await this.folder.grow(name, sizeGb);
      for (const device of await devicesOf(this.folder.image(name))) await refreshSize(device);
    });
  }

  snapshot({ name }: CloudVolume, snapshot: string): Promise<void> {
    return this.call(name, "snapshot", () => this.folder.snapshot(name, snapshot));
  }

  snapshots(): Promise<CloudSnapshot[]> {
    return this.folder.snapshots();
  }

  removeSnapshot(snapshot: string): Promise<void> {
    return this.call("-", `remove snapshot ${snapshot}`, () => this.folder.removeSnapshot(snapshot));
  }

  /** Unbinds all loop devices of a volume. @returns those that are in use and stay bound */
  private async unbindAll(name: string): Promise<string[]> {
    const image = this.folder.image(name);
    const end = Date.now() + unbindTimeoutMs;
    for (;;) {
      const bound = await devicesOf(image);
      if (bound.length === 0 || Date.now() > end) return bound;
      for (const device of bound) await unbind(device);
      await delay(pollMs);
    }
  }

  private async call<T>(volume: string, call: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw new CloudError({ volume, slave: this.server, call }, (error as Error).message);
    }
  }
}

/** All mounts of a device share one file system in the kernel, so shutting down ours stops every user. */
async function shutDownEverywhere(device: string): Promise<void> {
  const mountPoint = await mkdtemp(join(tmpdir(), "drover-cut-"));
  try {
    await command("mount", [device, mountPoint]);
    await shutDown(mountPoint);
    await command("umount", [mountPoint]);
  } finally {
    await rmdir(mountPoint);
  }
}
