import { expect, it } from "vitest";
import { type CheckedCluster, clustersWithoutLimits, refusalOf } from "./check-data";

const urn = (types: string, name: string) => `urn:pulumi:dev::p::${types}::${name}`;
const child = (type: string, name: string, inputs = {}) => ({
  type,
  urn: urn(`drover:index:Cluster$${type}`, name),
  parent: urn("drover:index:Cluster", "shop"),
  inputs,
});
const identity = child("drover:index:Identity", "shop/identity", { cluster: "drover-dev" });
const volume = child("drover:index:BlockVolume", "shop/pgdata", { store: {} });
const plan = {
  disks: [{ type: volume.type, name: "pgdata", fixed: {} }],
  sharedVolumes: [],
  apps: [],
  statefulApps: [],
  groups: [],
  jobs: [],
};
const settings = { environment: "dev", prefixes: ["shop/", ""], config: {}, overridden: [] };
const shop: CheckedCluster = { settings, deleteData: [], plan, urn: identity.parent };
const check = (...clusters: CheckedCluster[]) => {
  const own = { type: "azure-native:compute:Disk", urn: urn("azure-native:compute:Disk", "reports-data") };
  return refusalOf([identity, volume, own], { stack: "dev", qualifiedStack: "dev", clusters });
};

it("allows an update that keeps a cluster's data, and ignores the program's own disks", () => {
  expect(check(shop)).toBe("");
  expect(check({ ...shop, plan: { ...plan, disks: [] }, deleteData: ["volume:pgdata"] })).toBe("");
});

it.each<[string, Partial<CheckedCluster>, string]>([
  ["is renamed", { settings: { ...settings, prefixes: ["store/", ""] } }, 'aliases: [{ name: "shop" }]'],
  ["gets another environment name", { settings: { ...settings, environment: "dev-shop" } }, 'Set `environment: "dev"`'],
  ["gets another parent", { urn: urn("acme:Platform$drover:index:Cluster", "shop") }, "has a new parent"],
  ["loses a volume", { plan: { ...plan, disks: [] } }, "--delete-data volume:pgdata"],
])("refuses an update in which a cluster %s", (_what, change, advice) => {
  expect(check({ ...shop, ...change })).toContain(advice);
});

it("leaves task limits off in a cluster that an earlier release created, also after its upgrade", () => {
  const recorded = (name: string, limitsByDefault: boolean) => child(identity.type, name, { limitsByDefault });
  const resources = [identity, volume, recorded("upgraded/identity", false), recorded("new/identity", true)];
  expect(clustersWithoutLimits(resources)).toEqual(["shop/", "upgraded/"]);
});
