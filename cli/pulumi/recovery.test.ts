import { expect, it } from "vitest";
import { conflict } from "./conflicts";
import { type DockerObject, enginesIn } from "./engines";
import { describeInterrupted, differences, withoutMachine, withUnfinishedConfigs } from "./recovery";
import { nameOf, resourcesIn, type State, type StateResource, withoutResources } from "./state";

const here = "/home/ann/drover/.drover";
const object = (kind: DockerObject["kind"], name: string, project = here, stack = "local"): DockerObject => ({
  kind,
  id: `id-${name}`,
  name,
  stack,
  project,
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
/** A machine with one service, as Pulumi records them, and a port that shares the machine's name. */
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

it("distinguishes unrecorded objects from those of other projects and stacks", () => {
  const objects = [
    object("container", "ops100"),
    object("container", "ops110"),
    object("volume", "data"),
    object("container", "slave-000", "/home/bob/drover/.drover"),
    object("network", "bridge", "", ""),
    object("container", "ci", here, "ci"),
  ];
  const known = new Map([
    ["id-ops100", ops100],
    ["id-gone", "urn-gone"],
  ]);
  const { unrecorded, foreign, missing, volumes } = differences("local", objects, known, here);
  expect(unrecorded.map(({ name }) => name)).toEqual(["ops110", "data"]);
  expect(foreign.map(({ name }) => name)).toEqual(["slave-000"]);
  expect(missing).toEqual(["urn-gone"]);
  expect(volumes).toEqual(["data"]);
});

it("recognizes recorded objects that lack the project's label", () => {
  const { unrecorded, foreign } = differences(
    "local",
    [object("container", "ops100", "")],
    new Map([["id-ops100", ops100]]),
    here,
  );
  expect([...unrecorded, ...foreign]).toEqual([]);
});

it("treats every object on a machine as the project's own", () => {
  const { unrecorded } = differences("local", [object("container", "zookeeper", "")], new Map());
  expect(unrecorded).toHaveLength(1);
});

it("assigns recorded resources to their engines", () => {
  const found = enginesIn(state).map(({ machine, known }) => [machine, [...known.keys()]]);
  expect(found).toEqual([
    [undefined, ["id-ops100"]],
    ["ops100", ["id-zookeeper-ops100"]],
  ]);
});

it("removes a missing machine and all references to it from the state", () => {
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

it("names the owner of a conflicting cluster, and the remedies", () => {
  const nothing = { unrecorded: [], foreign: [], missing: [], volumes: [] };
  const foreign = [object("container", "drover-local-ops100", "/home/bob/drover/.drover")];
  const problem = conflict({ name: "local" }, { ...nothing, foreign }, false);
  expect(problem).toContain(
    "created by the project whose state is in /home/bob/drover/.drover: container drover-local-ops100",
  );
  expect(problem).toContain("drover init");
  expect(conflict({ name: "local" }, nothing, false)).toBeUndefined();
});

it("rejects an update when the cluster runs but its stack is missing", () => {
  const unrecorded = [object("container", "drover-local-ops100")];
  const seen = { unrecorded, foreign: [], missing: [], volumes: [] };
  expect(conflict({ name: "local" }, seen, false)).toContain("this project has no state of it");
  expect(conflict({ name: "local" }, seen, true)).toBeUndefined();
  const kept = { ...seen, unrecorded: [object("volume", "drover-local-ops100-data")] };
  expect(conflict({ name: "local" }, kept, false)).toBeUndefined();
});

it("names the cloud resource that an interrupted update may have created", () => {
  const describe = (operation: string, type: string) =>
    describeInterrupted({
      type: operation,
      resource: { urn: `${type}::ops100`, type, inputs: { name: "drover-prod-ops100" } },
    });
  const instance = "openstack:compute/instance:Instance";
  expect(describe("creating", instance)).toContain('Delete the Instance "drover-prod-ops100"');
  expect(describe("deleting", instance)).toBe("an update was interrupted while deleting ops100");
  expect(describe("creating", "docker:index/container:Container")).toBe(
    "an update was interrupted while creating ops100",
  );
});

it("marks only the configurations that were being updated as failed", () => {
  const of = (type: string, name: string) => ({ urn: urn(`drover:index:${type}`, name), type: `drover:index:${type}` });
  const resources = [of("MachineConfig", "a"), of("PoolConfig", "b"), of("Gate", "c"), of("MachineConfig", "d")];
  const pending_operations = resources.slice(0, 3).map((resource) => ({ type: "updating", resource }));
  const marked = resourcesIn(withUnfinishedConfigs({ deployment: { resources, pending_operations } }));
  expect(marked.filter((resource) => "initErrors" in resource).map(nameOf)).toEqual(["a", "b"]);
});

it("does not take the remote engine that builds images for a machine", () => {
  const type = "pulumi:providers:docker";
  const publisher = { urn: `urn:pulumi:prod::drover::${type}::image-publisher`, type, id: "1" };
  const resources = [{ ...publisher, inputs: { host: "ssh://me@builder" } }];
  expect(enginesIn({ deployment: { resources } }).map(({ machine }) => machine)).toEqual([undefined]);
});
