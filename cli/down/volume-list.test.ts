import { readVolumeInventory } from "@drover/lib/volumes/persistent-inventory";
import { expect, it, vi } from "vitest";
import { mockCluster } from "../test/cluster";
import { findVolumes, volumeList } from "./volume-list";

vi.mock("@drover/lib/volumes/persistent-inventory", async (original) => ({
  ...(await original<object>()),
  readVolumeInventory: vi.fn(),
}));

async function listOf(answer: { status?: number; body: unknown }): Promise<string[]> {
  const { cluster } = await mockCluster({ "GET /api/volumes": [answer] });
  const outputs = { ...cluster.outputs, ssh: { user: "drover", privateKey: "" } };
  outputs.machines = [{ hostname: "ops100", role: "core", address: "127.0.0.1", zone: "", instance: "1" }];
  return volumeList(await findVolumes("test", outputs), ["pgdata"]);
}

it("lists declared volumes, volumes that tasks created, and persistent volumes", async () => {
  const volumes = [{ id: "db#data#1", app: "/db", path: "data" }];
  vi.mocked(readVolumeInventory).mockResolvedValue({ volumes, registered: new Set(), connected: new Set() });
  const block = [
    { name: "pgdata", sizeGb: 20 },
    { name: "cache", sizeGb: 1 },
  ];
  expect(await listOf({ body: { volumes: block } })).toEqual([
    "volumes in the cluster:",
    "  block volume pgdata (20 GB, declared)",
    "  block volume cache (1 GB, created by a task)",
    '  persistent volume "data" of app /db (db#data#1), lost with its slave',
  ]);
});

it("says what it cannot list when the cluster does not answer", async () => {
  vi.mocked(readVolumeInventory).mockRejectedValue(new Error("no elected Mesos master"));
  expect(await listOf({ status: 502, body: { message: "no slave" } })).toEqual([
    "volumes in the cluster:",
    expect.stringMatching(/cannot list the block volumes that tasks created: .*no slave/),
    expect.stringMatching(/cannot list the persistent volumes.*no elected Mesos master/),
  ]);
});
