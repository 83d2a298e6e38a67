import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { ConfigPart } from "../../templates/machine/config";
import { type Built, build, configText, type Registered, shipped } from "./program";

/** The resources that list all slaves: the readiness check, the rolling update plan, and the final clean-up. */
const ofAll = /^drover:index:(ClusterReady::ready|RollingUpdate::slaves|MachinesTidy::tidy)$/;

/** What belongs to a pool: its slaves, its server group, its scale set, and their configurations. */
const ofPool = (key: string) => /::(slave-\d+|pool-[a-z]+)(-|$)/.test(key);

/** Leaves out the metric for missing slaves, which is a part of the core machines' configuration. */
function withoutExpectedSlaves(resource: Registered): Registered {
  const parts = resource.inputs.parts as ConfigPart[] | undefined;
  return {
    ...resource,
    inputs: { ...resource.inputs, parts: parts?.filter(({ name }) => name !== "expected-slaves") },
  };
}

/** Arbitrary pools. `slave` is numbered from 0, and the others from 100, 200 and so on. */
const pools = fc.record({
  slaves: fc.integer({ min: 0, max: 6 }),
  further: fc.uniqueArray(fc.constantFrom("big", "gpu", "edge"), { maxLength: 3 }),
  number: fc.integer({ min: 0, max: 4 }),
  attributes: fc.boolean(),
});

function configured(
  stack: string,
  { slaves, further, number, attributes }: typeof pools extends fc.Arbitrary<infer T> ? T : never,
) {
  const described = further.map((name, i) => [
    name,
    { number, first: 100 * (i + 1), size: `size-${name}`, ...(attributes && { attributes: { kind: name } }) },
  ]);
  return { ...shipped(stack), "drover:slaves": slaves, "drover:pools": Object.fromEntries(described) };
}

/** All other resources but the registry, which comes with the first slave. */
function rest({ resources }: Built): Map<string, unknown> {
  return new Map(
    [...resources]
      .filter(([key]) => !ofPool(key) && !ofAll.test(key) && !key.endsWith("::app-registry"))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, resource]) => [key, withoutExpectedSlaves(resource)]),
  );
}

describe.each(["openstack", "azure"])("on %s", async (stack) => {
  const shippedRest = rest(await build(stack));

  it("any number of slaves and pools changes resources of pools only", async () => {
    await fc.assert(
      fc.asyncProperty(pools, async (wanted) => {
        const built = await build(stack, configured(stack, wanted));
        expect(rest(built)).toEqual(shippedRest);
        const names = new Set(["slave", ...wanted.further]);
        for (const name of names)
          expect([...built.resources.keys()].some((key) => key.endsWith(`::pool-${name}`))).toBe(true);
        expect(built.outputs.slaves).toBe(wanted.slaves + wanted.further.length * wanted.number);
      }),
      { numRuns: 6 },
    );
  }, 120_000);
});

it("an additional pool has its own size, numbers, zones and attributes", async () => {
  const built = await build("openstack", {
    ...shipped("openstack"),
    "drover:pools": { gpu: { number: 2, first: 100, size: "g1.large", zones: ["az2"], attributes: { gpu: "yes" } } },
  });
  const inputs = built.resources.get("openstack:compute/instance:Instance::slave-101")?.inputs;
  expect(inputs).toMatchObject({ flavorName: "g1.large", availabilityZone: "az2" });
  expect(configText(built, "slave-101")).toContain("MESOS_ATTRIBUTES=machine:slave-101;zone:az2;gpu:yes");
});

describe("invalid pools", () => {
  it.each<[string, Record<string, unknown>, string]>([
    [
      "a number for the pool slave",
      { slave: { number: 2 } },
      "drover:pools.slave.number: 2 is invalid; set the size of this pool with drover:slaves",
    ],
    ["a pool without a number", { big: {} }, "drover:pools.big.number is required"],
    [
      "numbers of another pool",
      { big: { number: 1, first: 1 } },
      "drover:pools.big.first: 1 is invalid; the pool slave has the numbers 0 to 1",
    ],
    ["more than the network has", { big: { number: 1, first: 9999 } }, "10.77.0.0/24 is too small"],
    [
      "sizes of containers",
      { slave: { size: "m1.large" } },
      'drover:pools.slave.size: "m1.large" is invalid; machines in Docker have no size',
    ],
  ])("%s", async (_what, config, message) => {
    await expect(build("local", { ...shipped("local"), "drover:pools": config })).rejects.toThrow(message);
  });
});
