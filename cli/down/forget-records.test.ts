import { expect, it } from "vitest";
import { nameOf, type StateResource } from "../pulumi/state";
import { needingNoDeletion } from "./forget-records";

const resource = (type: string, name: string, more: Partial<StateResource> = {}): StateResource => ({
  urn: `urn:pulumi:test::drover::${type}::${name}`,
  type,
  ...more,
});
const forgotten = (...resources: StateResource[]) => [...needingNoDeletion(resources)].map((urn) => nameOf({ urn }));

const container = "docker:index/container:Container";
const engine = resource("pulumi:providers:docker", "host");
const machine = resource(container, "ops100", { provider: `${engine.urn}::1` });
const remote = resource("pulumi:providers:docker", "remote");
const service = resource("drover:core:CoreService", "marathon");
const member = resource(container, "marathon-ops100", {
  parent: service.urn,
  provider: `${remote.urn}::2`,
  deletedWith: machine.urn,
});
const gate = resource("drover:index:Gate", "gate", { parent: service.urn });

it("forgets what disappears with a machine, and what only orders updates", () => {
  const slave = resource(container, "slave-000", { dependencies: [gate.urn] });
  const expected = ["marathon", "marathon-ops100", "gate"];
  expect(forgotten(engine, machine, remote, service, member, gate, slave)).toEqual(expected);
});

it("keeps a container whose machine is not in the state, with its parent", () => {
  expect(forgotten(remote, service, member, gate)).toEqual(["gate"]);
});

it("keeps a container that the user's program has added to a machine", () => {
  const own = resource(container, "own", { provider: `${remote.urn}::2` });
  expect(forgotten(engine, machine, remote, service, member, own)).toEqual(["marathon", "marathon-ops100"]);
});

it.each(["BlockVolume", "Drain", "GlusterVolume", "Identity", "MarathonApp", "OwnMachine", "PoolConfig"])(
  "keeps a %s that nothing else deletes",
  (type) => expect(forgotten(resource(`drover:index:${type}`, "one"))).toEqual([]),
);
