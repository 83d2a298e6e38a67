import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { docker, IMAGE, inspect, removeLeftovers, TEST_LABEL_OPTIONS, TEST_LABELS } from "./docker";
import { type Created, type Inputs, TestPlugin } from "./plugin";

const NETWORK = "docker:index/network:Network";
const VOLUME = "docker:index/volume:Volume";

let plugin: TestPlugin;

beforeAll(async () => {
  plugin = await TestPlugin.start();
});
afterEach(removeLeftovers);
afterAll(() => plugin.stop());

describe("a network", () => {
  const create = (inputs: Inputs = {}): Promise<Created> =>
    plugin.create(NETWORK, "n", { labels: TEST_LABELS, ...inputs });

  it("has the requested subnet and options, and a generated name", async () => {
    const ipamConfigs = [
      {
        subnet: "172.31.203.0/24",
        gateway: "172.31.203.1",
        ipRange: "172.31.203.128/25",
        auxAddress: { nas: "172.31.203.5" },
      },
    ];
    const created = await create({
      ipamConfigs,
      internal: true,
      options: { "com.docker.network.bridge.enable_icc": "false" },
    });
    expect(created.outputs).toMatchObject({
      driver: "bridge",
      scope: "local",
      name: expect.stringMatching(/^n-[0-9a-f]{7}$/),
    });
    expect(await inspect(created.id, ".")).toMatchObject({
      Name: created.outputs.name,
      Internal: true,
      Options: { "com.docker.network.bridge.enable_icc": "false" },
      IPAM: {
        Config: [
          {
            Subnet: "172.31.203.0/24",
            Gateway: "172.31.203.1",
            IPRange: "172.31.203.128/25",
            AuxiliaryAddresses: { nas: "172.31.203.5" },
          },
        ],
      },
    });
  });

  it("is adopted when a create is repeated, and reads as deleted after its removal", async () => {
    const name = `drover-test-network-${process.pid}`;
    const first = await create({ name });
    expect((await create({ name })).id).toBe(first.id);
    await plugin.delete(first);
    expect(await plugin.read(first)).toBeUndefined();
    await plugin.delete(first);
  });

  it("with different inputs or labels is left alone", async () => {
    const name = `drover-test-foreign-${process.pid}`;
    const theirs = await create({ name });
    await expect(create({ name, internal: true })).rejects.toThrow(/has different internal.*docker network rm/);
    await expect(plugin.create(NETWORK, "n", { name })).rejects.toThrow(/has different labels/);
    expect((await plugin.read(theirs))?.id).toBe(theirs.id);
  });

  it("that overlaps with another one fails with advice", async () => {
    await create({ ipamConfigs: [{ subnet: "172.31.204.0/24" }] });
    await expect(create({ ipamConfigs: [{ subnet: "172.31.204.0/25" }] })).rejects.toThrow("choose another `subnet`");
  });

  it("is removed as soon as its last container has left", async () => {
    const created = await create();
    const holder = await docker(
      "run",
      "-d",
      "--rm",
      ...TEST_LABEL_OPTIONS,
      "--network",
      created.id,
      IMAGE,
      "sleep",
      "infinity",
    );
    const deleted = plugin.delete(created);
    await docker("rm", "-f", holder);
    await deleted;
    expect(await plugin.read(created)).toBeUndefined();
  });
});

describe("a volume", () => {
  const create = (inputs: Inputs = {}): Promise<Created> =>
    plugin.create(VOLUME, "v", { labels: TEST_LABELS, ...inputs });

  it("has its driver options and reports its mountpoint", async () => {
    const created = await create({ driverOpts: { type: "tmpfs", device: "tmpfs", o: "size=1m" } });
    expect(created.id).toMatch(/^v-[0-9a-f]{7}$/);
    expect(created.outputs).toMatchObject({ driver: "local", mountpoint: expect.stringContaining(created.id) });
    expect(await inspect(created.id, ".Options")).toEqual({ type: "tmpfs", device: "tmpfs", o: "size=1m" });
  });

  it("is adopted with its data when a create is repeated, and never removed to create another", async () => {
    const name = `drover-test-volume-${process.pid}`;
    await create({ name });
    await docker("run", "--rm", "-v", `${name}:/data`, IMAGE, "touch", "/data/kept");
    await create({ name });
    const other = create({ name, labels: [...TEST_LABELS, { label: "a", value: "b" }] });
    await expect(other).rejects.toThrow(`docker volume rm ${name}`);
    expect(await docker("run", "--rm", "-v", `${name}:/data`, IMAGE, "ls", "/data")).toBe("kept");
  });

  it("that was recreated manually shows its changed labels", async () => {
    const inputs = { name: `drover-test-drift-${process.pid}`, labels: [...TEST_LABELS, { label: "a", value: "b" }] };
    const created = await create(inputs);
    await docker("volume", "rm", created.id);
    expect(await plugin.read(created)).toBeUndefined();
    await docker("volume", "create", ...TEST_LABEL_OPTIONS, created.id);
    const drifted = await plugin.read(created);
    expect(await plugin.diff(drifted as Created, inputs)).toMatchObject({
      replaces: ["labels"],
      deleteBeforeReplace: true,
    });
  });

  it("with labels from an earlier version of this plugin shows no diff", async () => {
    const name = `drover-test-labelled-${process.pid}`;
    await docker("volume", "create", ...TEST_LABEL_OPTIONS, "--label", "drover.docker-plugin.urn=x", name);
    const adopted = await create({ name });
    const own = [...TEST_LABELS, { label: "drover.docker-plugin.urn", value: "x" }];
    const refreshedByTheOfficialPlugin = { ...adopted, outputs: { ...adopted.outputs, labels: own } };
    for (const state of [adopted, await plugin.read(adopted), refreshedByTheOfficialPlugin]) {
      expect(await plugin.diff(state as Created, { name, labels: TEST_LABELS })).toMatchObject({
        updates: [],
        replaces: [],
      });
    }
  });
});
