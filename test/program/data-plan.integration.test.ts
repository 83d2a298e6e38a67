import { describe, expect, it } from "vitest";
import { declaredApps } from "../../components/apps/declared-apps";
import { dataPlan } from "../../components/data-plan";
import { deletedData } from "../../operations/data/losses";
import type { RecordedResource } from "../../operations/data/plan";
import { environmentFrom } from "../engine/support/environment";
import { build, shipped } from "./program";

type Config = Record<string, unknown>;

/** The state that the program leaves. The mocks do not report `protect`, so the environments must be for tests. */
async function stateOf(stack: string, config: Config): Promise<RecordedResource[]> {
  const { resources } = await build(stack, config);
  return [...resources.values()].map(({ type, name, inputs }) => ({ urn: `urn::${type}::${name}`, type, inputs }));
}

function lostBy(stack: string, state: readonly RecordedResource[], config: Config): string[] {
  const environment = environmentFrom(stack, config);
  return deletedData(state, dataPlan(environment, declaredApps(environment)))
    .map(({ name }) => name)
    .sort();
}

const disks = ["disk:ops100", "disk:ops110", "disk:ops120"];

describe.each([
  { stack: "local", replacing: undefined },
  { stack: "openstack", replacing: { key: "drover:openstack", change: { volumeType: "faster" } } },
  { stack: "azure", replacing: { key: "drover:azure", change: { location: "japaneast" } } },
])("on the cloud of $stack", async ({ stack, replacing }) => {
  const config: Config = {
    ...shipped(stack),
    "drover:purpose": "test",
    "drover:blockVolumes": { pgdata: { sizeGb: 4 } },
    "drover:apps": { db: { definition: "test/program/stateful-app.json" } },
  };
  const state = await stateOf(stack, config);
  const lost = (change: Config) => lostBy(stack, state, { ...config, ...change });

  it("an update that keeps the data reports none", () => {
    expect(lost({})).toEqual([]);
    expect(lost({ "drover:blockVolumes": { pgdata: { sizeGb: 8 }, more: { sizeGb: 1 } } })).toEqual([]);
    expect(lost({ "drover:apps": { renamed: { definition: "test/program/stateful-app.json" } } })).toEqual([]);
  });

  it("each kind of deleted data is reported by name", () => {
    expect(lost({ "drover:blockVolumes": { renamed: { sizeGb: 4 } } })).toEqual(["volume:pgdata"]);
    expect(lost({ "drover:apps": {} })).toEqual(["app:/books/ledger"]);
    expect(lost({ "drover:sharedVolume": { enabled: false } })).toEqual(["shared-volume:gv0"]);
    expect(lost({ "drover:core": { ops100: { id: 1 } } })).toEqual(disks.slice(1));
  });

  it("protected and retained data is not reported, since Pulumi does not delete it", () => {
    const kept = state.map((resource) => ({ ...resource, retainOnDelete: true }));
    expect(lostBy(stack, kept, { ...config, "drover:blockVolumes": {} })).toEqual([]);
  });

  if (replacing) {
    it("disks that a changed setting replaces are reported", () => {
      const { key, change } = replacing;
      expect(lost({ [key]: { ...(config[key] as Config), ...change } })).toEqual(expect.arrayContaining(disks));
    });
  }
});

it("existing servers are reported when the cluster leaves them", async () => {
  const config = {
    ...shipped("machines"),
    "drover:purpose": "test",
    // Any file will do as the key.
    "drover:ownMachines": { ...(shipped("machines")["drover:ownMachines"] as Config), key: __filename },
  };
  const state = await stateOf("machines", config);
  expect(lostBy("machines", state, config)).toEqual([]);
  expect(lostBy("machines", state, shipped("local"))).toEqual(disks);
});
