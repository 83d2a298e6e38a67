import { expect, it } from "vitest";
import { conflict } from "./conflicts";
import { nameOf, resourcesIn, type State, type StateResource, withoutResources } from "./deployment";
import { type DockerObject, enginesIn } from "./engines";
import { describeInterrupted, differences, withoutMachine } from "./recovery";

const here = "/home/ann/drover/.drover";
const thing = (kind: DockerObject["kind"], name: string, clone = here, stack = "local"): DockerObject => ({
  kind,
  id: `id-${name}`,
  name,
  stack,
  clone,
});

const urn = (type: string, name: string) => `urn:pulumi:local::drover::${type}::${name}`;
const containerType = "docker:index/container:Container";
const provider = (name: string, inputs: StateResource["inputs"]): StateResource => ({
  urn: urn("pulumi:providers:docker", name),
  type: "pulumi:providers:docker",
  id: `provider-${name}`,
  inputs,
});
const container = (name: string, at: string, more: Partial<StateResource> = {}): StateResource => ({
  urn: urn(containerType, name),
  type: containerType,
  id: `id-${name}`,
  provider: `${urn("pulumi:providers:docker", at)}::provider-${at}`,
  ...more,
});
const ops100 = urn(containerType, "ops100");
const port = "openstack:networking/port:Port";
/** One machine here, one service on it, as Pulumi writes them; and what has the machine's name, too, and is none. */
const state: State = {
  deployment: {
    resources: [
      provider("default_5_2_0", {}),
      container("ops100", "default_5_2_0"),
      { urn: urn(port, "ops100"), type: port },
      provider("ops100", {
        host: "ssh://drover@10.77.0.10:22",
        sshOpts: {
          "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
          plaintext: '"[\\"-i\\",\\"key\\"]"',
        },
      }),
      container("zookeeper-ops100", "ops100", {
        deletedWith: ops100,
        dependencies: [ops100, urn("drover:index:Gate", "x")],
        propertyDependencies: { image: [ops100] },
      }),
    ],
    pending_operations: [{ type: "creating", resource: { urn: urn(containerType, "ops110"), type: containerType } }],
  },
};

it("tells what a killed update has left from what another clone made, and from other stacks' things", () => {
  const things = [
    thing("container", "ops100"),
    thing("container", "ops110"),
    thing("volume", "data"),
    thing("container", "slave-000", "/home/bob/drover/.drover"),
    thing("network", "bridge", "", ""),
    thing("container", "ci", here, "ci"),
  ];
  const known = new Map([
    ["id-ops100", ops100],
    ["id-gone", "urn-gone"],
  ]);
  const { left, others, lost, volumes } = differences("local", things, known, here);
  expect(left.map(({ name }) => name)).toEqual(["ops110", "data"]);
  expect(others.map(({ name }) => name)).toEqual(["slave-000"]);
  expect(lost).toEqual(["urn-gone"]);
  expect(volumes).toEqual(["data"]);
});

it("a clone that was moved, or made by an older version, still knows its own", () => {
  const { left, others } = differences(
    "local",
    [thing("container", "ops100", "")],
    new Map([["id-ops100", ops100]]),
    here,
  );
  expect([...left, ...others]).toEqual([]);
});

it("on a machine everything of the stack is the stack's own", () => {
  const { left } = differences("local", [thing("container", "zookeeper", "")], new Map());
  expect(left).toHaveLength(1);
});

it("finds what the state has on each engine", () => {
  const found = enginesIn(state).map(({ machine, known }) => [machine, [...known.keys()]]);
  expect(found).toEqual([
    [undefined, ["id-ops100"]],
    ["ops100", ["id-zookeeper-ops100"]],
  ]);
});

it("takes a lost machine out of the state with all that refers to it, and knows what went with it", () => {
  const without = withoutResources(state, new Set([ops100]));
  expect(without.deployment).not.toHaveProperty("pending_operations");
  const service = resourcesIn(without).find((resource) => nameOf(resource) === "zookeeper-ops100");
  expect(service).not.toHaveProperty("deletedWith");
  expect(service?.dependencies).toEqual([urn("drover:index:Gate", "x")]);
  expect(service?.propertyDependencies).toEqual({ image: [] });
  expect(JSON.stringify(without)).not.toContain(`"${ops100}"`);
  expect(withoutMachine(state)).toEqual([]);
  expect(withoutMachine(without)).toEqual([urn(containerType, "zookeeper-ops100")]);
});

it("keeps a lost slave's Drain dependent on the slave's disk", () => {
  const disk = { urn: "disk", type: "docker:index/volume:Volume" };
  const slave = { urn: "slave", type: containerType, dependencies: ["disk"] };
  const drain = { urn: "drain", type: "drover:index:Drain", dependencies: ["slave"] };
  const without = withoutResources({ deployment: { resources: [disk, slave, drain] } }, new Set(["slave"]));
  expect(resourcesIn(without)).toEqual([disk, { ...drain, dependencies: ["disk"] }]);
});

it("another clone's cluster of that name is named, with whose it is and what to do", () => {
  const nothing = { left: [], others: [], lost: [], volumes: [] };
  const others = [thing("container", "drover-local-ops100", "/home/bob/drover/.drover")];
  const problem = conflict({ name: "local" }, { ...nothing, others }, false);
  expect(problem).toContain(
    "made by the clone whose state is in /home/bob/drover/.drover: container drover-local-ops100",
  );
  expect(problem).toContain("copy stacks/Pulumi.local.yaml");
  expect(conflict({ name: "local" }, nothing, false)).toBeUndefined();
});

it("what this clone runs and its state has forgotten is not removed by an update", () => {
  const left = [thing("container", "drover-local-ops100")];
  const seen = { left, others: [], lost: [], volumes: [] };
  expect(conflict({ name: "local" }, seen, false)).toContain("this clone's state knows nothing of it");
  expect(conflict({ name: "local" }, seen, true)).toBeUndefined();
  const kept = { ...seen, left: [thing("volume", "drover-local-ops100-data")] };
  expect(conflict({ name: "local" }, kept, false)).toBeUndefined();
});

it("says what to look for in a cloud that was making something when the update was killed", () => {
  const told = (operation: string, type: string) =>
    describeInterrupted({
      type: operation,
      resource: { urn: `${type}::ops100`, type, inputs: { name: "drover-prod-ops100" } },
    });
  const instance = "openstack:compute/instance:Instance";
  expect(told("creating", instance)).toContain('look there for the Instance "drover-prod-ops100"');
  expect(told("deleting", instance)).toBe("was cut off while deleting ops100");
  expect(told("creating", "docker:index/container:Container")).toBe("was cut off while creating ops100");
});
