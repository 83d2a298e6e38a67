import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type Built, build, configs, configText, machineImages, machineUnits, shipped } from "./program";

const folder = mkdtempSync(join(tmpdir(), "drover-in-place-"));
afterAll(() => rmSync(folder, { recursive: true }));

const key = join(folder, "key");
writeFileSync(key, "-----OWNER'S KEY-----");
const existing = { "drover:ownMachines": { ...(shipped("machines")["drover:ownMachines"] as object), key } };

const settings = {
  "drover:limits": { haproxy: { memoryMb: 333 } },
  "drover:volumes": { defaultSizeGb: 7 },
  "drover:pools": { slave: { attributes: { rack: "r1" } } },
  "drover:retention": { journalMb: 77 },
  "drover:logForwarding": { url: "tcp://logs.example.org:514" },
};

const machineTypes = /:(Instance|VirtualMachine|VirtualMachineScaleSet|OwnMachine)$/;

const machinesOf = ({ resources }: Built) => new Map([...resources].filter(([, { type }]) => machineTypes.test(type)));

describe.each([
  { stack: "openstack", more: {}, count: 7, slave: "slave-000" },
  { stack: "azure", more: {}, count: 5, slave: "pool-slave" },
  { stack: "machines", more: existing, count: 5, slave: "slave-000" },
])("new images and settings in $stack", async ({ stack, more, count, slave }) => {
  const config = { ...shipped(stack), ...more };
  const before = await build(stack, config);
  const after = await build(stack, { ...config, ...settings }, "ffffffffffff");

  it("change no instance, scale set or existing server", () => {
    expect(machinesOf(before).size).toBe(count);
    expect(machinesOf(after)).toEqual(machinesOf(before));
  });

  it("change the slaves' configuration", () => {
    const text = configText(after, slave);
    for (const part of ["--memory 333m", "VOLUMES_DEFAULT_SIZE_GB=7", ";rack:r1", "SystemMaxUse=77M"]) {
      expect(configText(before, slave)).not.toContain(part);
      expect(text).toContain(part);
    }
    expect(text).toContain("/edge:ffffffffffff");
    expect(text + machineImages(after, slave)).not.toContain(":0123456789ab");
  });

  it("give the core machines new units and images", () => {
    const core = [...configs(after)].filter(([, { inputs }]) => inputs.role === "core").map(([name]) => name);
    expect(core).toHaveLength(3);
    for (const hostname of core) {
      const added = machineUnits(after, hostname).filter((unit) => !machineUnits(before, hostname).includes(unit));
      expect(added).toEqual(["drover-log-forwarding.service"]);
      expect(machineImages(after, hostname)).toContainEqual(expect.stringMatching(/\/zookeeper:f{12}$/));
    }
  });
});
