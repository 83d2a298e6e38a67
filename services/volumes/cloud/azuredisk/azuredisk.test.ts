import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { rescan } from "../../kernel/rescan";
import { driverApi, exchangesOf } from "../../test/azure-api";
import { endpoint, group, MockAzure } from "../../test/mock-azure";
import type { VolumeSpec } from "../backend";
import { CloudHttp, defaultTimings } from "../http-call";
import { AzureDiskBackend } from "./azuredisk-backend";
import { Management } from "./management";

vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));

const virtualMachine = `${group}/providers/Microsoft.Compute/virtualMachines/vm-a`;
const instance = `${group}/providers/Microsoft.Compute/virtualMachineScaleSets/my_pool/virtualMachines/4`;
const spec: VolumeSpec = { name: "pgdata", sizeGb: 8, fs: "xfs", encrypted: true };
const api = await driverApi();
const leaseHeld = () => {};

let cloud: MockAzure;
let backend: AzureDiskBackend;
/** The sizes that successive rescans report. */
let sizesGb: number[] = [];

function on(id: string, cluster = "test", zone = "2"): AzureDiskBackend {
  cloud.machines.set(id.toLowerCase(), new Map());
  const http = new CloudHttp("slave-000", { ...defaultTimings, responseTimeoutMs: 3_000 });
  const credential = { getToken: async () => ({ token: "for me", expiresOnTimestamp: Date.now() + 3_600_000 }) };
  const management = new Management(http, {
    url: endpoint,
    subscription: "s",
    credential,
    httpClient: cloud.httpClient,
  });
  const machine = { id, location: "westeurope", zone, subscription: "s", group: "g" };
  const deviceOf = async (lun: number) => `/dev/lun${lun}`;
  const rescan = async () => sizesGb.shift() ?? 0;
  return new AzureDiskBackend({ http, management, machine, cluster, deviceOf, rescan });
}

beforeEach(async () => {
  cloud = await MockAzure.open();
  backend = on(virtualMachine);
});
afterEach(async () => {
  await cloud.http.close();
  expect(api.problems(exchangesOf(cloud)), "violations of Microsoft's API models").toEqual([]);
});

it.each([
  ["a virtual machine", virtualMachine],
  ["a scale set member", instance],
])("creates, attaches, grows, detaches and deletes a disk on %s", async (_what, id) => {
  backend = on(id);
  const created = await backend.create(spec);
  expect(created).toMatchObject({
    name: "pgdata",
    sizeGb: 8,
    fs: "xfs",
    type: "StandardSSD_ZRS",
    encrypted: true,
    attachedTo: [],
  });
  expect(await backend.attach(created)).toBe("/dev/lun3");
  expect(await backend.attach(created)).toBe("/dev/lun3");
  expect(cloud.http.count(/attachDetachDataDisks$/)).toBe(1);
  const attached = await backend.find("pgdata");
  expect(attached?.attachedTo).toEqual([backend.server]);
  sizesGb = [8, 8, 9];
  await backend.grow(attached ?? created, 9);
  expect(sizesGb).toEqual([]);
  await backend.detach(created, backend.server);
  expect(await backend.list()).toMatchObject([{ sizeGb: 9, attachedTo: [] }]);
  await backend.remove(created);
  expect(await backend.find("pgdata")).toBeUndefined();
});

it("detaches a disk from the scale set member that the disk names as its holder", async () => {
  const created = await backend.create(spec);
  await on(instance).attach(created);
  const [holder = ""] = (await backend.find("pgdata"))?.attachedTo ?? [];
  await backend.forceDetach(created, holder, leaseHeld);
  expect(cloud.disks.get("pgdata")?.properties.diskState).toBe("Unattached");
});

it.each([
  ["zone-redundant by default", "2", undefined, "StandardSSD_ZRS", undefined],
  ["in the machine's zone when its type is zonal", "2", "Premium_LRS", "Premium_LRS", ["2"]],
  ["in no zone when its type is zone-redundant", "2", "Premium_ZRS", "Premium_ZRS", undefined],
  ["locally redundant in a region without zones", "", undefined, "StandardSSD_LRS", undefined],
])("a disk is %s", async (_what, zone, type, name, zones) => {
  expect((await on(virtualMachine, "test", zone).create({ ...spec, type })).zone).toBe(zones?.[0]);
  const body = cloud.http.requests.find(({ method }) => method === "PUT")?.body as Record<string, unknown>;
  expect([body.sku, body.zones]).toEqual([{ name }, zones]);
});

it("the format record is stored with the disk, keeps its other tags, and is deleted with it", async () => {
  const created = await backend.create(spec);
  expect(created.formatted).toBeUndefined();
  for (const formatted of ["started", "xfs"] as const) {
    await backend.recordFormat(created, formatted);
    expect(await backend.find("pgdata")).toEqual({ ...created, formatted });
  }
  await backend.remove(created);
  expect((await backend.create(spec)).formatted).toBeUndefined();
});

it("reports the last size when the kernel never shows a grown disk", async () => {
  const created = await backend.create(spec);
  await backend.attach(created);
  sizesGb = [];
  await expect(backend.grow({ ...created, attachedTo: [backend.server] }, 9)).rejects.toThrow(
    /the disk to show 9 GB: not so after 300000 ms; last seen: 0 GB/,
  );
});

it.each(["rescan", "rescan_controller"])("rescans a disk through %s", async (name) => {
  const root = mkdtempSync(join(tmpdir(), "sys-"));
  const block = join(root, "sys/class/block/sdc");
  try {
    mkdirSync(join(block, "device"), { recursive: true });
    writeFileSync(join(block, "size"), `${(3 * 1024 ** 3) / 512}\n`);
    await expect(rescan("/dev/sdc", root)).rejects.toThrow("/dev/sdc cannot be asked for its new size");
    writeFileSync(join(block, "device", name), "");
    expect(await rescan("/dev/sdc", root)).toBe(3);
    expect(readFileSync(join(block, "device", name), "utf8")).toBe("1");
  } finally {
    rmSync(root, { recursive: true });
  }
});

it("neither deletes nor copies another cluster's snapshot", async () => {
  const created = await backend.create(spec);
  await backend.snapshot(created, "before");
  await expect(backend.snapshot(created, "before")).rejects.toThrow("snapshot before already exists");
  expect(await backend.snapshots()).toEqual([{ name: "before", volume: created.name, sizeGb: 1 }]);
  const other = on(virtualMachine, "other");
  expect(await other.snapshots()).toEqual([]);
  await expect(other.removeSnapshot("before")).rejects.toThrow("this cluster has no snapshot before");
  await expect(other.create({ ...spec, name: "copy", snapshot: "before" })).rejects.toThrow("no snapshot before");
  expect(await backend.create({ ...spec, name: "copy", snapshot: "before" })).toMatchObject({ name: "copy" });
  await backend.removeSnapshot("before");
  expect(cloud.snapshots.size).toBe(0);
});

it("disks are listed from all pages", async () => {
  cloud.pageSize = 1;
  await backend.create(spec);
  await backend.create({ ...spec, name: "second" });
  expect((await backend.list()).map(({ name }) => name)).toEqual(["pgdata", "second"]);
});

it("rejects another cluster's disk by name and omits it from lists", async () => {
  await backend.create(spec);
  const other = on(virtualMachine, "other");
  await expect(other.find("pgdata")).rejects.toThrow("tag it drover-cluster=other");
  expect(await other.list()).toEqual([]);
});

it("retries after 409, 429, 5xx and a timeout", async () => {
  const created = await backend.create(spec);
  const body = (code: string) => ({ error: { code, message: "try later" } });
  cloud.http.fault(/attachDetachDataDisks$/, { status: 409, body: body("OperationNotAllowed") });
  cloud.http.fault(/attachDetachDataDisks$/, {
    status: 429,
    headers: { "Retry-After": "0" },
    body: body("TooManyRequests"),
  });
  cloud.http.fault(/^GET .*disks/, { status: 503, body: body("ServiceUnavailable") });
  cloud.http.fault(/^GET .*disks/, "hang");
  expect(await backend.attach(created)).toBe("/dev/lun3");
});

it("a full machine rejects an attach at once, and accepts it after a detach", async () => {
  cloud.maxDataDisks = 1;
  const [first, second] = [await backend.create(spec), await backend.create({ ...spec, name: "second" })];
  await backend.attach(first);
  await expect(backend.attach(second)).rejects.toThrow(/returned HTTP 409.*maximum number of data disks/);
  expect(cloud.http.count(/attachDetachDataDisks$/)).toBe(2);
  await backend.detach(first, backend.server);
  expect(await backend.attach(second)).toBe("/dev/lun3");
});

it("a change that is retried after 409 does not hold up the machine's other changes", async () => {
  const [first, second] = [await backend.create(spec), await backend.create({ ...spec, name: "second" })];
  for (const volume of [first, second]) await backend.attach(volume);
  cloud.http.fault(/attachDetachDataDisks$/, { status: 409, body: { error: { code: "Conflict", message: "busy" } } });
  await Promise.all([first, second].map((volume) => backend.detach(volume, backend.server)));
  const detaches = cloud.http.requests.filter(({ method }) => method === "POST").slice(2);
  expect(detaches.map(({ body }) => body)).toEqual(
    [first, second, first].map(({ id }) => ({ dataDisksToDetach: [{ diskId: id }] })),
  );
});

it("a detach is not repeated after a 409 that reports a forced one", async () => {
  const created = await backend.create(spec);
  const error = { code: "DataDisksForceDetached", message: "disks were detached by force" };
  cloud.http.fault(/attachDetachDataDisks$/, { status: 409, body: { error } });
  await backend.detach(created, backend.server);
  expect(cloud.http.count(/attachDetachDataDisks$/)).toBe(1);
});

it("a failed attach is removed from the machine's model", async () => {
  const created = await backend.create(spec);
  cloud.attachFailure = { code: "DiskProcessingError", message: "try later" };
  await expect(backend.attach(created)).rejects.toThrow(/attach to .*DiskProcessingError/);
  expect(cloud.machines.get(backend.server)?.size).toBe(0);
});

it("attaches a disk again when a failed attach could not be removed from the model", async () => {
  const created = await backend.create(spec);
  cloud.attachFailure = { code: "DiskProcessingError", message: "try later" };
  cloud.failure = { code: "InternalOperationError", message: "try later" };
  await expect(backend.attach(created)).rejects.toThrow(/attach to .*DiskProcessingError/);
  expect(cloud.machines.get(backend.server)?.size).toBe(1);
  cloud.attachFailure = cloud.failure = undefined;
  await backend.attach(created);
  expect(await backend.list()).toMatchObject([{ attachedTo: [backend.server] }]);
});

it("copies a snapshot of a Premium SSD v2 once its background copy has finished, with the same sector size", async () => {
  const created = await backend.create({ ...spec, type: "PremiumV2_LRS" });
  await backend.snapshot(created, "before");
  // The file system is frozen until the call returns.
  expect(cloud.snapshots.get("before")?.properties.completionPercent).toBe(0);
  expect(await backend.create({ ...spec, name: "copy", snapshot: "before" })).toMatchObject({ type: "PremiumV2_LRS" });
});

it("updates a member's list of disks where the subscription cannot attach and detach single ones", async () => {
  cloud.hasAttachDetach = false;
  backend = on(instance);
  const [first, second] = [await backend.create(spec), await backend.create({ ...spec, name: "second" })];
  expect([await backend.attach(first), await backend.attach(second)]).toEqual(["/dev/lun0", "/dev/lun1"]);
  await backend.detach(first, backend.server);
  expect(await backend.list()).toMatchObject([{ attachedTo: [] }, { attachedTo: [backend.server] }]);
  expect(await backend.attach(first)).toBe("/dev/lun0");
  cloud.seconds.detach = Number.POSITIVE_INFINITY;
  await on(virtualMachine).forceDetach(second, backend.server, leaseHeld);
  expect(await backend.list()).toMatchObject([{ attachedTo: [backend.server] }, { attachedTo: [] }]);
});

it("reports a failed operation with its reason and request id", async () => {
  const created = await backend.create(spec);
  await backend.attach(created);
  cloud.failure = { code: "DiskProcessingError", message: "try later" };
  await expect(backend.detach(created, backend.server)).rejects.toThrow(
    /^volume pgdata, slave slave-000: detach from .*vm-a, request req-1: .*DiskProcessingError.*try later/,
  );
});

it("does not take a disk that is attached to another machine", async () => {
  const created = await backend.create(spec);
  await on(instance).attach(created);
  await expect(backend.attach(created)).rejects.toThrow(
    /the disk to be free: not so after 300000 ms; last seen: Attached, managed by/,
  );
});

it.each([
  ["without force from a machine that responds", 200, [undefined]],
  ["by force from a machine that does not", Number.POSITIVE_INFINITY, [undefined, "ForceDetach"]],
])("takes a disk %s", async (_what, seconds, options) => {
  const created = await backend.create(spec);
  const old = on(instance);
  await old.attach(created);
  cloud.seconds.detach = seconds;
  await backend.forceDetach(created, old.server, leaseHeld);
  expect(cloud.detachOptions).toEqual(options);
  expect(await backend.attach(created)).toBe("/dev/lun3");
});

it.each([
  ["times out", undefined],
  ["is rejected", 400],
  ["is to be retried", 409],
])("sends no more requests if the lease was lost when a normal detach %s", async (_what, status) => {
  const created = await backend.create(spec);
  const old = on(instance);
  await old.attach(created);
  cloud.seconds.detach = Number.POSITIVE_INFINITY;
  if (status) cloud.http.fault(/attachDetachDataDisks$/, { status, body: { error: { code: "No", message: "no" } } });
  const detaches = () => cloud.http.count(/attachDetachDataDisks$/) - 1;
  const mustHold = () => {
    if (detaches() > 0) throw new Error("the lease was lost");
  };
  await expect(backend.forceDetach(created, old.server, mustHold)).rejects.toThrow("the lease was lost");
  expect(detaches()).toBe(1);
  expect(await backend.list()).toMatchObject([{ attachedTo: [old.server] }]);
});

it("a deleted machine counts as detached", async () => {
  const created = await backend.create(spec);
  await backend.forceDetach(
    created,
    `${group}/providers/Microsoft.Compute/virtualMachines/gone`.toLowerCase(),
    leaseHeld,
  );
  expect(cloud.http.count(/gone\/attachDetachDataDisks$/)).toBe(1);
});

it("waits for the disk of a scale set member that is being deleted", async () => {
  const created = await backend.create(spec);
  const old = on(instance);
  await old.attach(created);
  cloud.machines.delete(old.server);
  const held = structuredClone(cloud.disks.get("pgdata"));
  Object.assign(cloud.disks.get("pgdata") ?? {}, { managedBy: undefined });
  cloud.http.fault(/^GET .*disks/, { status: 200, body: held });
  const reads = cloud.http.count(/^GET .*disks/);
  await backend.forceDetach(created, old.server, leaseHeld);
  expect(cloud.http.count(/^GET .*disks/)).toBe(reads + 2);
});

it("a detach that a forced one has overtaken succeeds only if the disk is free", async () => {
  const created = await backend.create(spec);
  await backend.attach(created);
  cloud.failure = { code: "DataDisksForceDetached", message: "disks were detached by force" };
  await expect(backend.detach(created, backend.server)).rejects.toThrow("wait for the disk to be free");
  cloud.finishesDespiteFailure = true;
  await backend.detach(created, backend.server);
  expect(await backend.list()).toMatchObject([{ attachedTo: [] }]);
});

it("an error names the volume, slave, call, status and request id", async () => {
  const created = await backend.create(spec);
  await on(instance).attach(created);
  await expect(backend.remove(created)).rejects.toThrow(
    /^volume pgdata, slave slave-000: DELETE .*\/disks\/pgdata returned HTTP 409, request req-2: .*OperationNotAllowed/,
  );
});
