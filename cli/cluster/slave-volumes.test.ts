import { describe, expect, it } from "vitest";
import type { Environment } from "../../stacks/environment";
import type { Outputs } from "../pulumi/state";
import { obstacleInUpdate, type PreviewStep, type VolumeFacts, volumesLostBy } from "./slave-volumes";

const machines = [1, 2].map((n) => ({ hostname: `slave-00${n}`, role: "slave", address: `10.0.0.${n}` }));
const volume = { id: "db#data#1", app: "/db", path: "data", address: "10.0.0.1", machine: "big-000003" };
const lostBy = (step: PreviewStep) =>
  volumesLostBy([step], machines as Outputs["machines"], {
    volumes: [volume],
    registered: new Set(),
    connected: new Set(),
  });
const urn = (type: string, name: string) => `urn:pulumi:test::drover::drover:clouds:Cloud$${type}::${name}`;
const slave = (name: string) => urn("docker:index/container:Container", name);
const pool = (name: string) => urn("azure-native:compute:VirtualMachineScaleSet", `pool-${name}`);

const inputs = { sku: { name: "small", capacity: 3 }, virtualMachineProfile: { osProfile: { customData: "a" } } };
const change = (changed: object, name = "big"): PreviewStep => ({
  op: "update",
  urn: pool(name),
  oldState: { inputs },
  newState: { inputs: { ...inputs, ...changed } },
});

it.each(["delete", "replace"])("lists the volumes of a slave with the step %s", (op) => {
  expect(lostBy({ op, urn: slave("slave-001") })).toEqual([{ name: "slave:slave-001", volumes: [volume] }]);
});

it.each([
  ["a scale-in", change({ sku: { name: "small", capacity: 2 } })],
  ["another machine size", change({ sku: { name: "large", capacity: 4 } })],
  ["new user data", change({ virtualMachineProfile: { osProfile: { customData: "b" } } })],
  ["a changed secret", { ...change({}), diffReasons: ["virtualMachineProfile"] }],
  ["its removal", { op: "delete", urn: pool("big") }],
])("lists the volumes of a scale set for %s", (_, step) => {
  expect(lostBy(step)).toEqual([{ name: "pool:big", volumes: [volume] }]);
});

it.each([
  ["an update of the slave in place", { op: "update", urn: slave("slave-001") }],
  ["the removal of another slave", { op: "delete", urn: slave("slave-002") }],
  ["a scale-out", change({ sku: { name: "small", capacity: 4 } })],
  ["new tags", change({ tags: { team: "a" } })],
  ["a scale-in of another pool", change({ sku: { name: "small", capacity: 2 } }, "other")],
])("lists nothing for %s", (_, step) => {
  expect(lostBy(step)).toEqual([]);
});

describe("the volumes of a slave that an update deletes", () => {
  const [first, second] = machines as [Outputs["machines"][number], Outputs["machines"][number]];
  const addresses = new Set(machines.map(({ address }) => address));
  const instance = {
    instanceId: "db.1",
    appId: "/db",
    host: first.address,
    persistenceIds: [volume.id],
    status: "idle",
  };
  const container = { volumes: [{ containerPath: "data", persistent: { size: 100 } }] };
  const app = {
    id: "/db",
    role: "db",
    cpus: 1,
    mem: 0,
    disk: 0,
    gpus: 0,
    constraints: [],
    networks: [{ mode: "host" }],
    portDefinitions: [],
    container,
  };

  function obstacle({ inventory = {}, disk = 100, deleted = [first], slaves = machines, images = {} }) {
    const total_resources = Object.entries({ cpus: 1, disk }).map(([name, value]) => ({ name, scalar: { value } }));
    const facts = {
      inventory: {
        volumes: [volume],
        registered: addresses,
        connected: addresses,
        instances: [instance],
        ...inventory,
      },
      agents: [{ agent_info: { id: { value: "b" }, hostname: second.address }, active: true, total_resources }],
      apps: [app],
    };
    return obstacleInUpdate(facts as unknown as VolumeFacts, first, deleted, {
      slaves,
      images,
    } as unknown as Environment);
  }

  it.each([
    ["another slave has room", {}],
    ["the slave without room is recreated too", { disk: 99, deleted: [first, second] }],
    ["the update adds a slave", { disk: 99, slaves: [...machines, { ...second, address: "10.0.0.3" }] }],
    ["the update replaces an old Marathon first", { inventory: { instances: undefined } }],
  ])("may move when %s", (_, changes) => {
    expect(obstacle(changes)).toBeUndefined();
  });

  it.each([
    [/no other slave has enough free disk. Add a slave/, { disk: 99 }],
    [/there is no other slave. Add one/, { slaves: [first] }],
    [/slave-001 is unreachable.*Start the slave/, { inventory: { connected: new Set() } }],
    [/destroy kafka-0 through its framework/, { inventory: { volumes: [{ id: "kafka-0", address: first.address }] } }],
    [/orphaned.*drover volumes release db.1/, { inventory: { instances: [{ ...instance, status: "unknown" }] } }],
    [/Use Drover's Marathon/, { inventory: { instances: undefined }, images: { marathon: "upstream:1" } }],
  ])("cannot move, and the fix is named: %s", (message, changes) => {
    expect(obstacle(changes)).toMatch(message);
  });
});
