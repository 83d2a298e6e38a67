import { expect, it } from "vitest";
import { type Built, build, machineImages, shipped } from "./program";

const local = shipped("local");
const withSlaves = (slaves: number) => build("local", { ...local, "drover:slaves": slaves });

/** The readiness check, which is updated whenever a machine is added. */
const wait = "drover:index:ClusterReady::ready";

/** The rolling update plan lists every slave, but is never updated. */
const order = "drover:index:RollingUpdate::slaves";

/** The final clean-up visits every machine. */
const tidy = "drover:index:MachinesTidy::tidy";

/** The registry is created with the first slave. */
const withFirstSlave = /::app-registry$/;

const machine = ({ resources }: Built, hostname: string) =>
  resources.get(`docker:index/container:Container::${hostname}`);

it.each([
  [2, 3],
  [0, 1],
  [9, 12],
])("from %i to %i slaves only the new slaves' own resources are added, and no other is touched", async (from, to) => {
  const before = (await withSlaves(from)).resources;
  const after = (await withSlaves(to)).resources;
  for (const [key, resource] of before)
    if (![wait, order, tidy].includes(key)) expect(after.get(key), key).toEqual(resource);
  expect(after.get(wait)).not.toEqual(before.get(wait));

  const added = [...after.keys()].filter((key) => !before.has(key) && !withFirstSlave.test(key));
  const slaves = Array.from({ length: to - from }, (_, i) => `slave-${String(from + i).padStart(3, "0")}`);
  for (const key of added) expect(slaves.filter((slave) => key.includes(`::${slave}`))).toHaveLength(1);
  for (const slave of slaves) expect(added).toContain(`docker:index/container:Container::${slave}`);
});

it("the order in which core machines are written does not matter", async () => {
  const [a, b, c] = [{ ops100: { id: 1 } }, { ops110: { id: 2 } }, { ops120: { id: 3 } }];
  const written = await build("local", { ...local, "drover:core": { ...c, ...a, ...b } });
  expect(written.resources).toEqual((await build("local")).resources);
});

it("growing the core does not replace its existing machines", async () => {
  const one = await build("local", { ...local, "drover:core": { ops100: { id: 1 } } });
  expect(machine(one, "ops100")).toBeDefined();
  expect(machine(await build("local"), "ops100")).toEqual(machine(one, "ops100"));
});

it("new images replace no machine, and are copied to the running ones", async () => {
  const before = await build("local");
  const after = await build("local", local, "ffffffffffff");
  for (const hostname of ["ops100", "ops110", "ops120", "slave-000", "slave-001"]) {
    expect(machine(before, hostname)).toBeDefined();
    expect(machine(after, hostname)).toEqual(machine(before, hostname));
    const image = hostname.startsWith("ops") ? "zookeeper" : "mesos";
    expect(machineImages(after, hostname)).toContain(`drover/${image}:ffffffffffff`);
  }
});
