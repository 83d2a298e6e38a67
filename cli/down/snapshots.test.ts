import { readInventory } from "@drover/lib/volumes/block-inventory";
import { expect, it, onTestFinished, vi } from "vitest";
import { stackEnvironment } from "../pulumi/stack";
import { assertNoBlockingSnapshots } from "./snapshots";

vi.mock("@drover/lib/volumes/block-inventory");

const blockVolumes = { pgdata: { sizeGb: 1, protect: false }, kept: { sizeGb: 1, protect: true } };
const outputs = { ssh: { user: "drover", privateKey: "" }, machines: [] };
const check = (stack: string) => assertNoBlockingSnapshots({ ...stackEnvironment(stack), blockVolumes }, outputs);

it("names the snapshots that would keep the cloud from deleting a declared volume", async () => {
  vi.mocked(readInventory).mockResolvedValue({
    snapshots: ["pgdata", "kept", "of-a-task"].map((volume) => ({ name: `${volume}-monday`, volume })),
    temporarySnapshots: [{ name: "drover-backup-1", volume: "pgdata" }],
  });
  const message = await check("openstack").catch((error) => error.message);
  expect(message.split("\n").slice(1)).toEqual([
    "  drover volumes remove-snapshot pgdata-monday -e openstack",
    "  drover volumes remove-snapshot drover-backup-1 -e openstack",
  ]);
  await expect(check("azure")).resolves.toBeUndefined();
});

it("only warns when the cluster cannot list them", async () => {
  vi.mocked(readInventory).mockRejectedValue(new Error("no slave"));
  const printed = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => printed.mockRestore());
  await check("openstack");
  expect(printed.mock.calls.join("")).toMatch(/warning: .*snapshots.*no slave/);
});
