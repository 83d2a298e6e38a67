import { rmSync } from "node:fs";
import { Command } from "commander";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { noteChange } from "../autoscale/own-change";
import { stateDir } from "../system/paths";
import { addAutoscale } from "./autoscale";
import { up } from "./up";

vi.mock("../system/paths", async (original) => ({
  ...(await original<object>()),
  stateDir: (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/autoscale-`),
}));
vi.mock("./up");
vi.mock("../system/progress");
vi.mock("../system/stack", () => ({
  environments: () => ["ci"],
  stackEnvironment: () => ({ pools: [], slaves: [{}, {}] }),
}));
// As after a shrinking that was killed: Pulumi writes outputs before it removes anything.
vi.mock("../cluster/outputs", () => ({ runningOutputs: async () => ({ slaves: 2 }) }));
vi.mock("../cluster/cluster", () => {
  const none = { cpus: 0, mem: 0 };
  return { withCluster: async () => ({ slaves: 2, held: 0, slave: { cpus: 1, mem: 1 }, used: none, waiting: none }) };
});

beforeEach(() => void vi.mocked(up).mockReset().mockResolvedValue(0));
afterAll(() => rmSync(stateDir, { recursive: true }));

async function autoscale(): Promise<void> {
  const drover = new Command();
  addAutoscale(drover);
  await drover.parseAsync(["autoscale", "ci", "--min=2", "--max=3"], { from: "user" });
}

it("its own shrinking is taken up again until an update has succeeded", async () => {
  noteChange("ci", 2);
  vi.mocked(up).mockResolvedValueOnce(1);
  for (let run = 0; run < 3; run++) await autoscale();
  expect(up).toHaveBeenCalledTimes(2);
});

it("a number that somebody else has written since is not applied", async () => {
  noteChange("ci", 3);
  await autoscale();
  expect(up).not.toHaveBeenCalled();
});
