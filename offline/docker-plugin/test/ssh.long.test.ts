import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABELS } from "./docker";
import { TestEngine } from "./engine";
import { type Created, TestPlugin } from "./plugin";
import { SSH_HOST_TIMEOUT_MS, SshHost } from "./ssh-host";

const CONTAINER = "docker:index/container:Container";
const VOLUME = "docker:index/volume:Volume";

let host: SshHost;

beforeAll(async () => {
  host = await SshHost.start();
}, SSH_HOST_TIMEOUT_MS);
afterAll(() => host.remove());
afterEach(removeLeftovers);

const sleeper = { image: IMAGE, command: ["sleep", "infinity"], labels: TEST_LABELS };

describe("an engine behind ssh://", () => {
  let plugin: TestPlugin;

  beforeAll(async () => {
    plugin = await TestPlugin.start(host.config());
  });
  afterAll(() => plugin.stop());

  it("creates, reads and deletes a container with uploads", async () => {
    const uploads = [{ file: "/etc/big", content: "x".repeat(3_000_000) }];
    const created = await plugin.create(CONTAINER, "remote", { ...sleeper, uploads });
    expect(await docker("exec", created.id, "stat", "-c", "%s", "/etc/big")).toBe("3000000");
    expect((await plugin.read(created))?.inputs).toEqual(created.inputs);
    await plugin.delete(created);
    await expect(inspect(created.id, ".Id")).rejects.toThrow(/no such object/i);
  });

  it("uses at most four connections, and reuses them", async () => {
    const create = (i: number) => plugin.create(VOLUME, `v${i}`, { labels: TEST_LABELS });
    const created = await Promise.all(Array.from({ length: 12 }, (_, i) => create(i)));
    const connections = await host.connections();
    expect(connections.length).toBeGreaterThan(0);
    expect(connections.length).toBeLessThanOrEqual(4);
    await Promise.all(created.map((volume) => plugin.read(volume)));
    expect(await host.connections()).toEqual(connections);
  });

  it("reconnects after its connections break", async () => {
    const created = await plugin.create(VOLUME, "v", { labels: TEST_LABELS });
    await docker("exec", host.id, "kill", "-9", ...(await host.connections()));
    await vi.waitUntil(async () => (await host.connections()).length === 0, { timeout: 60_000 });
    expect((await plugin.read(created))?.id).toBe(created.id);
  });
});

describe("an unreachable machine", () => {
  let deleted: SshHost;
  let engine: TestEngine;
  let plugin: TestPlugin;
  let created: Created;

  beforeAll(async () => {
    deleted = await SshHost.start();
    engine = await TestEngine.start();
    plugin = await TestPlugin.start(deleted.config(), engine.address);
    created = await plugin.create(VOLUME, "v", { labels: TEST_LABELS });
    await deleted.kill();
  }, SSH_HOST_TIMEOUT_MS);
  afterAll(async () => {
    plugin.stop();
    engine.stop();
    await deleted.remove();
  });

  it("reads report its resources as deleted and deletes succeed, each with a warning", async () => {
    const reads = await Promise.all(Array.from({ length: 10 }, () => plugin.read(created)));
    expect(reads).toEqual(Array.from({ length: 10 }, () => undefined));
    expect(await plugin.read(created)).toBeUndefined();
    await plugin.delete(created);
    await vi.waitUntil(() => engine.warnings.length === 12, { timeout: 60_000 });
    expect(engine.warnings[0]).toMatch(
      /not reachable at ssh:\/\/root@127\.0\.0\.1.*Connection refused.*treated as deleted/s,
    );
  });

  it("a create times out with ssh's error", async () => {
    await expect(plugin.create(VOLUME, "new", { labels: TEST_LABELS })).rejects.toThrow(
      /127\.0\.0\.1.*Connection refused.*15 s/s,
    );
  });
});

it("a rejected login does not count as a deleted machine", async () => {
  const plugin = await TestPlugin.start(host.config("other"));
  try {
    const volume = { type: VOLUME, name: "v", id: "v", inputs: {}, outputs: {} };
    await expect(plugin.read(volume)).rejects.toThrow(/Permission denied.*check the user, the key/s);
  } finally {
    plugin.stop();
  }
});

it("a missing local engine fails with advice", async () => {
  const plugin = await TestPlugin.start({ host: "unix:///nowhere/docker.sock" });
  await expect(plugin.create(VOLUME, "v", {})).rejects.toThrow(
    /unix:\/\/\/nowhere\/docker\.sock.*start the Docker engine/s,
  );
  plugin.stop();
});

it("a slow machine does not count as deleted", async () => {
  const config = host.config();
  const slow = [...JSON.parse(config.sshOpts), "-o", "PermitLocalCommand=yes", "-o", "LocalCommand=sleep 7"];
  const [quick, plugin] = await Promise.all([
    TestPlugin.start(config),
    TestPlugin.start({ ...config, sshOpts: JSON.stringify(slow) }),
  ]);
  try {
    const created = await quick.create(VOLUME, "v", { labels: TEST_LABELS });
    expect((await plugin.read(created))?.id).toBe(created.id);
  } finally {
    quick.stop();
    plugin.stop();
  }
}, 60_000);
