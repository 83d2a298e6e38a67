import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import { createLogger } from "@drover/lib/log";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { Backend, CloudVolume, VolumeSpec } from "./cloud/backend";
import { ask, controlApi } from "./control";
import { Driver } from "./driver";
import { Leases } from "./lease/leases";
import { LocalVolume } from "./local-volume";
import { pluginApi } from "./plugin/api";
import { VolumeOwners } from "./plugin/names";
import { listenOnSocket } from "./plugin/socket";

const spec: VolumeSpec = { name: "v", sizeGb: 1, fs: "ext4", encrypted: false };
const log = createLogger("volumes-test", "silent");

/** A mock cloud with one volume. */
class OneVolume implements Backend {
  readonly server = "here";
  readonly forced: string[] = [];
  volume: CloudVolume | undefined = { ...spec, id: "1", attachedTo: [] };
  whileAttaching = async () => {};

  check(): void {}
  snapshot = async () => {};
  snapshots = async () => [];
  removeSnapshot = async () => {};
  recordFormat = async () => {};
  grow = async () => {};
  find = async () => this.volume;
  list = async () => (this.volume ? [this.volume] : []);

  async create(wanted: VolumeSpec): Promise<CloudVolume> {
    if (this.volume) throw new Error("it is there");
    this.volume = { ...wanted, id: "2", attachedTo: [] };
    return this.volume;
  }
  async remove(): Promise<void> {
    if (this.volume?.attachedTo.length !== 0) throw new Error("it is attached");
    this.volume = undefined;
  }
  async attach(): Promise<string> {
    this.attached([this.server]);
    await this.whileAttaching();
    return "/dev/null";
  }
  async detach(): Promise<void> {
    this.attached([]);
  }
  async forceDetach(_volume: CloudVolume, server: string): Promise<void> {
    this.forced.push(server);
    this.attached([]);
  }
  attached(attachedTo: string[]): void {
    if (this.volume) this.volume = { ...this.volume, attachedTo };
  }
}

/** A volume that needs no disk. */
class Diskless extends LocalVolume {
  override async mount(): Promise<void> {}
}

let zookeeper: TestZookeeper;
let cloud: OneVolume;
let leases: Leases;
let driver: Driver;

beforeAll(async () => {
  zookeeper = await startZookeeper("volumes");
}, 120_000);
afterAll(() => zookeeper.remove());

beforeEach(() => {
  cloud = new OneVolume();
  const graceMs = 6_000;
  const at = { servers: [zookeeper.server], path: "/volumes" };
  const onLost = (name: string, cutAtMs: number) => driver.fence(name, cutAtMs);
  leases = new Leases({ zookeeper: at, slave: "slave-000", graceMs, onLost, log });
  const local = (name: string) => new Diskless(name, "/nowhere", async () => [], log);
  driver = new Driver({ backend: cloud, leases, local, graceMs, log });
  leases.start();
});
afterEach(() => leases.stop());

it("rejects an encrypted volume when an unencrypted one of that name exists", async () => {
  await driver.create(spec);
  await expect(driver.create({ ...spec, encrypted: true })).rejects.toThrow("volume v exists and is not encrypted");
});

it("a volume that a dead slave has left attached can be removed", async () => {
  cloud.attached(["dead"]);
  await driver.remove("v");
  expect(cloud.forced).toEqual(["dead"]);
  expect(cloud.volume).toBeUndefined();
});

it("a volume whose lease is lost while it is attached does not stay attached", async () => {
  const other = await zookeeper.client();
  cloud.whileAttaching = async () => {
    await other.remove("/volumes/leases/v");
    await waitFor("the lease to be missed", () => !leases.holds("v"));
  };
  try {
    await expect(driver.mount("v", "1")).rejects.toThrow("the lease of volume v was lost meanwhile");
    expect(cloud.volume?.attachedTo).toEqual([]);
  } finally {
    await other.close();
  }
});

it("fencing releases the lease even when the cloud does not detach the volume", async () => {
  await driver.mount("v", "1");
  cloud.detach = () => Promise.reject(new Error("no answer"));
  await driver.fence("v", performance.now());
  expect(driver.path("v")).toBeUndefined();
});

it("a mount that Docker gave up on releases its lease and its attachment", async () => {
  const folder = await mkdtemp(join(tmpdir(), "volumes-"));
  const socketPath = join(folder, "rexray.sock");
  const plugin = pluginApi({ name: "rexray", owners: new VolumeOwners(), driver, defaultSizeGb: 1, log });
  const server = await listenOnSocket(plugin.handle, socketPath);
  try {
    const disconnected = new Promise((resolve) => server.on("connection", (socket) => socket.on("close", resolve)));
    const call = request({ socketPath, method: "POST", path: "/VolumeDriver.Mount" }).on("error", () => {});
    cloud.whileAttaching = async () => {
      call.destroy();
      await disconnected;
    };
    call.end(JSON.stringify({ Name: "v", ID: "1" }));
    await disconnected;
    await waitFor("the lease to be released", async () => (await leases.holders()).size === 0, 30_000);
    expect(cloud.volume?.attachedTo).toEqual([]);
  } finally {
    server.close();
    await rm(folder, { recursive: true });
  }
});

it("a failed mount releases its lease even when the cloud does not detach the volume", async () => {
  cloud.whileAttaching = () => Promise.reject(new Error("the disk did not appear"));
  cloud.detach = () => Promise.reject(new Error("no answer"));
  await expect(driver.mount("v", "1")).rejects.toThrow("the disk did not appear");
  expect(await leases.holders()).toEqual(new Map());
});

it("a lease whose release ZooKeeper missed is released later", async () => {
  await leases.acquire("v", 30_000);
  const remove = vi.spyOn(ZookeeperClient.prototype, "remove").mockRejectedValueOnce(new Error("connection lost"));
  try {
    await leases.release("v");
    await waitFor("the lease to be released", async () => (await leases.holders()).size === 0, 30_000);
    expect(remove).toHaveBeenCalledTimes(2);
  } finally {
    remove.mockRestore();
  }
});

it("let-go detaches unused volumes and names one that is in use", async () => {
  await driver.mount("v", "1");
  await driver.letGoOfAll();
  expect(cloud.volume?.attachedTo).toEqual([]);
  expect(leases.holds("v")).toBe(false);
});

it("another slave waits for a lease while its holder attaches or detaches, but not while a container has it", async () => {
  const at = { servers: [zookeeper.server], path: "/volumes" };
  const other = new Leases({ zookeeper: at, slave: "slave-001", graceMs: 6_000, onLost: async () => {}, log });
  other.start();
  onTestFinished(() => other.stop());
  await waitFor("a session", () => other.holders());
  const waitMs = 500;
  const outcomes: Promise<string>[] = [];
  const slowly = async () => {
    const outcome = other.acquire("v", waitMs, 60_000).then(
      () => "acquired",
      (error: Error) => error.message,
    );
    outcomes.push(outcome);
    expect(await Promise.race([outcome, delay(2 * waitMs, "waiting")])).toBe("waiting");
  };
  cloud.whileAttaching = slowly;
  await driver.mount("v", "1");
  expect(await outcomes[0]).toMatch(/slave-000 has held it since .* stop its container there first/);
  cloud.detach = async () => {
    await slowly();
    cloud.attached([]);
  };
  await driver.letGoOfAll();
  expect(await outcomes[1]).toBe("acquired");
});

it("the commands create and remove are not bound by Docker's timeouts, and can be repeated", async () => {
  const folder = await mkdtemp(join(tmpdir(), "volumes-"));
  const socket = join(folder, "control.sock");
  const server = await listenOnSocket(controlApi(driver, 16).handle, socket);
  const errors = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(async () => {
    for (const spy of [errors, printed]) spy.mockRestore();
    server.close();
    await rm(folder, { recursive: true });
  });
  const twice = async (...args: string[]) => [await ask(socket, args), await ask(socket, args)];
  expect(await twice("remove", "v")).toEqual([0, 0]);
  expect(await twice("create", "v", "size")).toEqual([1, 1]);
  expect(errors.mock.lastCall?.[0]).toContain("<option>=<value>");
  expect(cloud.volume).toBeUndefined();
  expect(await twice("create", "v", "snapshot=before", "size=500", "fs=xfs")).toEqual([0, 0]);
  expect(cloud.volume).toMatchObject({ name: "v", snapshot: "before", sizeGb: 500, fs: "xfs" });
});

it("the heartbeat is a transaction, because a partitioned server still answers reads", async () => {
  const before = await transactions();
  await leases.acquire("v", 5_000);
  // The session and up to four nodes account for some transactions. The rest are heartbeats.
  await waitFor("beats", async () => (await transactions()) > before + 7);
  expect(leases.holds("v")).toBe(true);
});

/** How many transactions the server has seen. */
async function transactions(): Promise<number> {
  const [host = "", port] = zookeeper.server.split(":");
  const socket = connect(Number(port), host);
  socket.write("srvr");
  let text = "";
  for await (const chunk of socket) text += chunk;
  const [, id = ""] = /Zxid: (0x[0-9a-f]+)/.exec(text) ?? [];
  return Number(BigInt(id) & 0xffffffffn);
}
