import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { expect, it } from "vitest";
import { mockCluster } from "../test/cluster";
import { slaveLogins } from "./slave";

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
