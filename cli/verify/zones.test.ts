import { expect, it, vi } from "vitest";
import { stackEnvironment } from "../pulumi/stack";
import { mockCluster } from "../test/cluster";
import { SmokeTest } from "./smoke-test";

const shipped = stackEnvironment("openstack");
const host = shipped.slaves[1].address;

vi.mock("../../operations/workloads/await-app", () => ({ awaitApp: async () => ({ tasks: [{ id: "first", host }] }) }));
vi.mock("@drover/lib/ssh/connection", async (original) => ({
  ...(await original<object>()),
  execOn: async () => "image",
}));

it.each([
  [false, /^PUT .*partialUpdate=true.*"constraints":\[\["zone","CLUSTER","az2"\]\]/],
  [undefined, /^POST .*restart/],
])("with crossZoneAttach: %s, the second task starts where the volume can follow", async (crossZoneAttach, request) => {
  const { cluster, asked } = await mockCluster({
    "GET /slaves": [{ body: { slaves: [{ id: "S0", hostname: host, attributes: {} }] } }],
    "PUT /v2/apps/drover-verify": [{ body: {} }, { status: 422, body: { message: "enough" } }],
  });
  cluster.outputs.ssh = { user: "drover", privateKey: "" };
  const test = new SmokeTest(cluster, { ...shipped, openstack: { ...shipped.openstack, crossZoneAttach } }, () => {});
  await test.deploy();
  await test.keepData().catch(() => {});
  expect(asked.at(-1)).toMatch(request);
});
