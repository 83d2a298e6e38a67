import { afterEach, expect, it, vi } from "vitest";
import { runningOutputs } from "../cluster/outputs";
import { main } from "../main";
import { mockCluster } from "../test/cluster";

vi.mock("../cluster/outputs");
vi.mock("./clean-up", () => ({ async cleanUp() {} }));
// The slave answers with the image of its HAProxy.
vi.mock("@drover/lib/ssh/connection", async (original) => ({
  ...(await original<object>()),
  execOn: async () => "drover/haproxy:on-the-slave\n",
}));
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

it("`drover verify` asks existing servers for no block volume, and for no image that they lack", async () => {
  const slaves = [{ id: "S0", hostname: "192.0.2.20", attributes: {} }];
  const { cluster, asked } = await mockCluster({ "GET /slaves": [{ body: { slaves } }] });
  vi.mocked(runningOutputs).mockResolvedValue({ ...cluster.outputs, ssh: { user: "drover", privateKey: "" } });
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockReturnValue(true);

  await main(["verify", "machines"]);

  const request = asked.find((line) => line.startsWith("PUT /v2/apps/")) ?? "";
  const { container } = JSON.parse(request.slice(request.indexOf("{")));
  expect.soft(container.volumes.filter((volume: object) => "external" in volume)).toEqual([]);
  expect.soft(container.docker.image).toBe("drover/haproxy:on-the-slave");
});
