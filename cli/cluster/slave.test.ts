import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { expect, it } from "vitest";
import { environmentFrom, shipped } from "../../test/engine/support/environment";
import { mockCluster } from "../test/cluster";
import { findLogin, isMemberName, slaveLogins } from "./slave";

it("pins a new host key for a scale set's member that has kept its name but lost its disk", async () => {
  const member = (id: string) => ({
    body: { slaves: [{ id, hostname: "10.0.8.4", attributes: { machine: "slave-000001" } }] },
  });
  const [first, reimaged] = ["5f0c7a52-91d3-4c0e-S1", "5f0c7a52-91d3-4c0e-S7"];
  const { cluster } = await mockCluster({ "GET /slaves": [member(first), member(first), member(reimaged)] });
  const alias = async () =>
    (await slaveLogins(cluster)).map(({ hostname, instance }) => hostKeyAlias(hostname, instance));
  const before = await alias();
  expect(await alias()).toEqual(before);
  expect(await alias()).not.toEqual(before);
});

it("finds a scale set's member by name, and lists it for a wrong name", async () => {
  const slaves = [{ id: "S1", hostname: "10.0.8.4", attributes: { machine: "slave-00000A" } }];
  const { cluster } = await mockCluster({ "GET /slaves": [{ body: { slaves } }, { body: { slaves } }] });
  cluster.outputs.machines = cluster.outputs.machines.filter(({ role }) => role === "core");
  expect(await findLogin(cluster, "slave-00000A")).toMatchObject({ address: "10.0.8.4" });
  await expect(findLogin(cluster, "slave-7")).rejects.toThrow(/no machine "slave-7"; it has .*slave-00000A$/);
});

it.each([
  ["azure", "slave-00000A", true],
  ["azure", "slave-worker", false],
  ["azure", "web-000001", false],
  ["openstack", "slave-000001", false],
])("on %s, %s can be a scale set's member: %s", (cloud, name, expected) => {
  expect(isMemberName(environmentFrom(cloud, shipped(cloud)), name)).toBe(expected);
});
