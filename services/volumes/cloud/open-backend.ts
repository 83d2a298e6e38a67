import { realpath } from "node:fs/promises";
import { BadRequest } from "../bad-request";
import { rescan } from "../kernel/rescan";
import type { Settings } from "../settings";
import { AzureDiskBackend } from "./azuredisk/azuredisk-backend";
import type { Backend, CloudSnapshot, CloudVolume } from "./backend";
import { CinderBackend } from "./cinder/cinder-backend";
import { diskBySerial } from "./cinder/disk-by-serial";
import { Keystone } from "./cinder/keystone";
import { ownServerId } from "./cinder/own-server";
import { CloudHttp, defaultTimings } from "./http-call";
import { LoopBackend } from "./loop/loop-backend";

/** For clusters without block storage. It has no volumes, and rejects creating one. */
class NoBackend implements Backend {
  constructor(readonly server: string) {}

  check(): never {
    throw new BadRequest(
      "this cluster has no block storage, and so no volumes: keep the data on the shared volume, /mnt/gv0",
    );
  }

  find = async (): Promise<undefined> => undefined;
  list = async (): Promise<CloudVolume[]> => [];
  snapshots = async (): Promise<CloudSnapshot[]> => [];
  create = async (): Promise<never> => this.check();
  remove = this.create;
  attach = this.create;
  recordFormat = this.create;
  detach = this.create;
  forceDetach = this.create;
  grow = this.create;
  snapshot = this.create;
  removeSnapshot = this.create;
}

/** The metadata service is on the local network, so it answers quickly or not at all. */
const nearbyTimeoutMs = 5_000;

/** A setting that a backend requires. @throws Error that names the variable */
function needed(value: string | undefined, variable: string): string {
  if (!value) throw new Error(`${variable} is missing: the backend requires it`);
  return value;
}

/** Opens the configured backend. */
export async function openBackend(settings: Settings): Promise<Backend> {
  const { backend, cluster, cinder, azure, loopFolder, slave } = settings;
  if (backend === "loop") return new LoopBackend(loopFolder, slave);
  if (backend === "none") return new NoBackend(slave);
  const http = new CloudHttp(slave);
  if (backend === "azuredisk") {
    // Only Azure's slaves spend memory on its SDK.
    const { Management, ownMachine } = await import("./azuredisk/management");
    const machine = await ownMachine(http);
    const { managementUrl: url, clientId } = azure;
    const management = new Management(http, { url, subscription: machine.subscription, clientId });
    return new AzureDiskBackend({
      http,
      management,
      machine,
      cluster,
      deviceOf: diskAtLun,
      rescan: (device) => rescan(device),
    });
  }
  const keystone = new Keystone(http, {
    authUrl: needed(cinder.authUrl, "VOLUMES_CINDER_AUTH_URL"),
    region: cinder.region,
    credentialId: needed(cinder.credentialId, "VOLUMES_CINDER_CREDENTIAL_ID"),
    credentialSecret: needed(cinder.credentialSecret, "VOLUMES_CINDER_CREDENTIAL_SECRET"),
  });
  const server = await ownServerId(new CloudHttp(slave, { ...defaultTimings, responseTimeoutMs: nearbyTimeoutMs }));
  return new CinderBackend({
    http,
    keystone,
    cluster,
    server,
    defaultType: cinder.defaultType,
    zone: cinder.zone,
    deviceOf: (id) => diskBySerial(id),
    // The hypervisor announces the new size of a virtio disk (/dev/vd*); a SCSI disk needs a rescan.
    rescan: async (device) => device.startsWith("/dev/sd") && rescan(device),
  });
}

/** Azure's data disk at a LUN, by udev's links for SCSI and NVMe. Names such as /dev/sdc depend on the order of attachment. */
async function diskAtLun(lun: number): Promise<string | undefined> {
  for (const link of [`/dev/disk/azure/scsi1/lun${lun}`, `/dev/disk/azure/data/by-lun/${lun}`]) {
    const found = await realpath(link).catch(() => undefined);
    if (found) return found;
  }
  return undefined;
}
