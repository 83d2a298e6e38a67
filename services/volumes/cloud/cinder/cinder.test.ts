import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { MockOpenStack } from "../../test/mock-openstack";
import type { VolumeSpec } from "../backend";
import { CloudHttp, defaultTimings } from "../http-call";
import { type CinderArgs, CinderBackend } from "./cinder-backend";
import { diskBySerial } from "./disk-by-serial";
import { Keystone } from "./keystone";
import { ownServerId } from "./own-server";

vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));

let cloud: MockOpenStack;
let args: CinderArgs;
let backend: CinderBackend;
const spec: VolumeSpec = { name: "pgdata", sizeGb: 5, fs: "xfs", encrypted: false };
const leaseHeld = () => {};

beforeEach(async () => {
  cloud = await MockOpenStack.open();
  cloud.servers.set("server-a", true).set("server-b", true);
  const http = new CloudHttp("slave-000", { ...defaultTimings, responseTimeoutMs: 3_000 });
  const credential = { credentialId: "id", credentialSecret: "hush", region: "one" };
  const keystone = new Keystone(http, { authUrl: `${cloud.http.url}/v3`, ...credential });
  const deviceOf = async (id: string) => `/dev/disk/by-id/virtio-${id.slice(0, 20)}`;
  args = { http, keystone, cluster: "test", server: "server-b", deviceOf, defaultType: "usual" };
  backend = new CinderBackend(args);
});
afterEach(() => cloud.http.close());

it("creates, attaches, grows, detaches and deletes a volume", async () => {
  const created = await backend.create(spec);
  expect(created).toMatchObject({
    name: "pgdata",
    sizeGb: 5,
    fs: "xfs",
    attachedTo: [],
    createdAt: "2026-01-01T00:00:00.000000Z",
  });
  expect(await backend.find("pgdata")).toEqual(created);
  // The device name in the API is ignored.
  expect(await backend.attach(created)).toBe("/dev/disk/by-id/virtio-0a1b2c3d-0000-4000-8");
  expect(await backend.attach(created)).toBe("/dev/disk/by-id/virtio-0a1b2c3d-0000-4000-8");
  expect(cloud.http.count(/^POST .*os-volume_attachments/)).toBe(1);
  await backend.grow(created, 9);
  expect(await backend.find("pgdata")).toMatchObject({ sizeGb: 9, attachedTo: ["server-b"] });
  await backend.detach(created, "server-b");
  await backend.detach(created, "server-b");
  await backend.remove(created);
  expect(await backend.list()).toEqual([]);
  expect(cloud.tokens).toBe(1);
});

it("the format record is stored with the volume, keeps its other metadata, and is deleted with it", async () => {
  const created = await backend.create(spec);
  expect(created.formatted).toBeUndefined();
  for (const formatted of ["started", "xfs"] as const) {
    await backend.recordFormat(created, formatted);
    expect(await backend.find("pgdata")).toEqual({ ...created, formatted });
  }
  await backend.remove(created);
  expect((await backend.create(spec)).formatted).toBeUndefined();
});

it("ignores other clusters' volumes, and rejects a duplicate name", async () => {
  const created = await backend.create(spec);
  const twin = cloud.volumes.get(created.id);
  if (!twin) throw new Error("no volume");
  cloud.volumes.set("foreign", { ...twin, id: "foreign", metadata: {} });
  expect(await backend.list()).toEqual([created]);
  cloud.volumes.set("twin", { ...twin, id: "twin" });
  await expect(backend.find("pgdata")).rejects.toThrow("two volumes have this name");
});

it("neither deletes nor copies another cluster's snapshot, on any page", async () => {
  const created = await backend.create(spec);
  cloud.pageSize = 1;
  const foreign = { id: "foreign", name: "before", status: "available", volume_id: "theirs", size: 1, metadata: {} };
  cloud.snapshots.set("foreign", foreign);
  await expect(backend.removeSnapshot("before")).rejects.toThrow("this cluster has no snapshot before");
  await expect(backend.create({ ...spec, name: "copy", snapshot: "before" })).rejects.toThrow("no snapshot before");
  await backend.snapshot(created, "before");
  expect(await backend.snapshots()).toEqual([{ name: "before", volume: "pgdata", sizeGb: created.sizeGb }]);
  const ours = [...cloud.snapshots.keys()].at(-1);
  await backend.create({ ...spec, name: "copy", snapshot: "before" });
  expect(
    cloud.http.requests.findLast(({ path, method }) => method === "POST" && path === "/volume/volumes")?.body,
  ).toMatchObject({
    volume: { snapshot_id: ours },
  });
  expect((await backend.list()).map(({ name }) => name)).toEqual(["pgdata", "copy"]);
  await backend.removeSnapshot("before");
  expect([...cloud.snapshots.keys()]).toEqual(["foreign"]);
});

it("retries after 429, 5xx and a timeout, and renews a revoked token", async () => {
  cloud.http.fault(/^POST .*volumes$/, { status: 429, headers: { "Retry-After": "0" }, body: {} });
  cloud.http.fault(/^GET .*volumes/, { status: 500, body: {} });
  cloud.http.fault(/^GET .*volumes/, "hang");
  const created = await backend.create(spec);
  cloud.tokens++;
  expect(await backend.find("pgdata")).toEqual(created);
});

it("an error names the volume, slave, call, status and request id", async () => {
  await expect(backend.create({ ...spec, type: "none" })).rejects.toThrow(
    /^volume pgdata, slave slave-000: POST volume \/volumes returned HTTP 404, request req-7: .*type with name none/,
  );
  cloud.http.fault(/^POST .*volumes$/, {
    status: 500,
    body: { why: "?" },
    headers: { "x-openstack-request-id": "req-9" },
  });
  await expect(backend.create(spec)).rejects.toThrow("returned HTTP 500, request req-9");
  expect(cloud.volumes.size).toBe(0);
});

it("deletes a new volume that fails or lacks the requested encryption", async () => {
  await expect(backend.create({ ...spec, type: "broken" })).rejects.toThrow("is in state error");
  await expect(backend.create({ ...spec, encrypted: true })).rejects.toThrow("volumes of usual are not encrypted");
  await backend.create({ ...spec, name: "safe", type: "luks", encrypted: true });
  expect(await backend.find("pgdata")).toBeUndefined();
});

it("copies and deletes a large volume and its snapshot, which takes hours", async () => {
  const large = { ...spec, sizeGb: 500 };
  const created = await backend.create(large);
  await backend.snapshot(created, "before");
  const copy = await backend.create({ ...large, name: "copy", snapshot: "before" });
  await backend.remove(copy);
  await backend.removeSnapshot("before");
  await backend.remove(created);
  expect([cloud.volumes.size, cloud.snapshots.size]).toEqual([0, 0]);
});

it("reports the timeout of a volume that is still being created, which Cinder cannot delete", async () => {
  cloud.seconds.create = Number.POSITIVE_INFINITY;
  await expect(backend.create(spec)).rejects.toThrow(/not so after 300000 ms; last seen: status creating/);
});

it("reports a snapshot that Cinder has kept", async () => {
  await backend.snapshot(await backend.create(spec), "before");
  cloud.keepsSnapshots = true;
  await expect(backend.removeSnapshot("before")).rejects.toThrow("remove the volumes that were created from it");
});

it("reports an attachment that Nova has undone", async () => {
  cloud.hasFreePort = false;
  await expect(backend.attach(await backend.create(spec))).rejects.toThrow(
    /openstack server event list server-b.*hw_disk_bus=scsi/,
  );
});

it("reports the last status when an attachment times out", async () => {
  const created = await backend.create(spec);
  cloud.seconds.attach = Number.POSITIVE_INFINITY;
  await expect(backend.attach(created)).rejects.toThrow(
    /wait for .* in use by this server: not so after 300000 ms; last seen: status attaching/,
  );
});

it("reports a conflict when attaching", async () => {
  const created = await backend.create(spec);
  cloud.http.fault(/^POST .*os-volume_attachments/, {
    status: 409,
    body: { conflictingRequest: { message: "locked" } },
  });
  await expect(backend.attach(created)).rejects.toThrow("returned HTTP 409");
});

it.each([
  ["deleted", undefined],
  ["unresponsive", false],
])("force-detaches from a server that is %s", async (_what, letsGo) => {
  const created = await backend.create(spec);
  const volume = cloud.volumes.get(created.id);
  if (!volume) throw new Error("no volume");
  volume.status = "in-use";
  volume.attachments = [{ server_id: "server-a", attachment_id: "at-1", device: "/dev/vdb" }];
  cloud.servers.delete("server-a");
  if (letsGo !== undefined) cloud.servers.set("server-a", letsGo);
  cloud.allowsForceDetach = false;
  await expect(backend.forceDetach(created, "server-a", leaseHeld)).rejects.toThrow(
    "an operator has to detach it from server-a",
  );
  cloud.allowsForceDetach = true;
  await backend.forceDetach(created, "server-a", leaseHeld);
  expect(await backend.attach(created)).toContain("virtio-");
});

it("uses no force if the lease was lost during the normal detach", async () => {
  const created = await backend.create(spec);
  const volume = cloud.volumes.get(created.id);
  if (!volume) throw new Error("no volume");
  volume.status = "in-use";
  volume.attachments = [{ server_id: "server-a", attachment_id: "at-1", device: "/dev/vdb" }];
  cloud.servers.set("server-a", false);
  cloud.allowsForceDetach = true;
  const mustHold = () => {
    if (cloud.http.count(/^DELETE /) > 0) throw new Error("the lease was lost");
  };
  await expect(backend.forceDetach(created, "server-a", mustHold)).rejects.toThrow("the lease was lost");
  expect(await backend.find("pgdata")).toMatchObject({ attachedTo: ["server-a"] });
});

it("advises deleting a server on a dead hypervisor to free its volume", async () => {
  const created = await backend.create(spec);
  const volume = cloud.volumes.get(created.id);
  if (!volume) throw new Error("no volume");
  volume.status = "in-use";
  volume.attachments = [{ server_id: "server-a", attachment_id: "at-1", device: "/dev/vdb" }];
  cloud.servers.set("server-a", false);
  cloud.http.fault(/^POST .*\/action/, { status: 409, body: { conflictingRequest: { message: "in use by Nova" } } });
  await expect(backend.forceDetach(created, "server-a", leaseHeld)).rejects.toThrow("openstack server delete server-a");
});

it("finds a disk by its serial number, in udev's links or in sysfs", async () => {
  const root = mkdtempSync(join(tmpdir(), "disks-"));
  try {
    for (const folder of ["dev/disk/by-id", "sys/block/vdb", "sys/block/vdc"])
      mkdirSync(join(root, folder), { recursive: true });
    for (const name of ["vdb", "vdc", "sdd", "sde"]) writeFileSync(join(root, "dev", name), "");
    symlinkSync("../../vdb", join(root, "dev/disk/by-id/virtio-11111111-1111-1111-1"));
    symlinkSync(
      "../../sdd",
      join(root, "dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_33333333-3333-3333-3333-333333333333"),
    );
    symlinkSync("../../sde", join(root, "dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_55555555-5555-5555-5"));
    writeFileSync(join(root, "sys/block/vdc/serial"), "22222222-2222-2222-2");
    expect(await diskBySerial("11111111-1111-1111-1111-111111111111", root)).toBe(join(root, "dev/vdb"));
    expect(await diskBySerial("22222222-2222-2222-2222-222222222222", root)).toBe(join(root, "dev/vdc"));
    expect(await diskBySerial("33333333-3333-3333-3333-333333333333", root)).toBe(join(root, "dev/sdd"));
    expect(await diskBySerial("55555555-5555-5555-5555-555555555555", root)).toBe(join(root, "dev/sde"));
    expect(await diskBySerial("44444444-4444-4444-4444-444444444444", root)).toBeUndefined();
  } finally {
    rmSync(root, { recursive: true });
  }
});

it("reads the server id from the firmware when Nova wrote it, or when there is no metadata service", async () => {
  const root = mkdtempSync(join(tmpdir(), "firmware-"));
  const http = new CloudHttp("slave-000", { responseTimeoutMs: 3_000, changeTimeoutMs: 5_000, firstPauseMs: 1 });
  const ask = () => ownServerId(http, `${cloud.http.url}/v3/auth/tokens`, root);
  try {
    cloud.http.fault(/^GET/, { status: 200, body: { uuid: "from-metadata" } });
    expect(await ask()).toBe("from-metadata");
    cloud.http.fault(/^GET/, { status: 404 });
    await expect(ask()).rejects.toThrow(/no \/sys\/class\/dmi\/id\/product_uuid, and .* returned HTTP 404/);
    mkdirSync(join(root, "sys/class/dmi/id"), { recursive: true });
    writeFileSync(join(root, "sys/class/dmi/id/product_uuid"), "6B29FC40-CA47-4067-B31D-00DD010662DA\n");
    cloud.http.fault(/^GET/, { status: 404 });
    expect(await ask()).toBe("6b29fc40-ca47-4067-b31d-00dd010662da");

    // A bare-metal server's firmware has an id of its own.
    writeFileSync(join(root, "sys/class/dmi/id/product_name"), "PowerEdge R640\n");
    cloud.http.fault(/^GET/, { status: 200, body: { uuid: "from-metadata" } });
    expect(await ask()).toBe("from-metadata");

    writeFileSync(join(root, "sys/class/dmi/id/product_name"), "OpenStack Nova\n");
    const requests = cloud.http.count(/^GET/);
    expect(await ask()).toBe("6b29fc40-ca47-4067-b31d-00dd010662da");
    expect(cloud.http.count(/^GET/)).toBe(requests);
  } finally {
    rmSync(root, { recursive: true });
  }
});

it("uses the environment's volume type by default", async () => {
  expect((await backend.create(spec)).type).toBe("usual");
  expect((await backend.create({ ...spec, name: "other", type: "fast" })).type).toBe("fast");
});

it("creates a volume in the slave's zone if it has one, but a copy in its snapshot's", async () => {
  const original = await backend.create(spec);
  expect(original.zone).toBe("nova");
  const zonal = new CinderBackend({ ...args, zone: "az2" });
  expect((await zonal.create({ ...spec, name: "other" })).zone).toBe("az2");
  await zonal.snapshot(original, "monday");
  expect((await zonal.create({ ...spec, name: "copy", snapshot: "monday" })).zone).toBe("nova");
});
