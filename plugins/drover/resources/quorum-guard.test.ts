import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { beforeEach, expect, it, vi } from "vitest";
import type { Operation } from "../../../operations/operation";
import { CoreRoutes } from "../quorum/core-routes";
import { type MockState, mockConnection } from "../test/mock-cluster";
import { updateOf } from "../test/operation";
import { coreGuards } from "./quorum-guard";

vi.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(setImmediate) }));

const core = updateOf().environment.core.map(({ hostname, address }) => ({ hostname, address }) as SshTarget);
const [ops1, ops2] = core as [SshTarget, SshTarget];

let cluster: MockState;
let commands: string[];
let guards: ReturnType<typeof coreGuards>;

beforeEach(() => {
  cluster = { slaves: [], down: [ops2.address] };
  commands = [];
  guards = coreGuards(new CoreRoutes());
  vi.spyOn(SshConnection, "connect").mockResolvedValue(
    mockConnection(
      () => cluster,
      (line) => commands.push(line),
    ),
  );
});

const inputs = { core, hostname: "ops3", machineId: "a", timeoutSeconds: 0 };
const remove = (operation?: Operation) => guards.quorumGuard.remove?.(inputs, () => {}, operation);
const wasStopped = () => commands.some((command) => command.includes("docker stop"));

it.each([
  ["an update", updateOf()],
  ["a targeted update that skips the resize", updateOf(1)],
  ["a targeted destroy", { kind: "destroy" } as const],
])("keeps a core machine in %s while another is down", async (_, operation) => {
  await expect(remove(operation)).rejects.toThrow(/ops3 without losing quorum.*ZooKeeper on ops2/);
  expect(wasStopped()).toBe(false);
});

it("deletes a machine that a resize has taken out of the quorum", async () => {
  cluster.coreSize = 1;
  await remove(updateOf(1));
  expect(wasStopped()).toBe(true);
});

it("connects to a machine that this run has recreated by its new host key", async () => {
  cluster.down = [];
  const recreated = { ...ops1, hostKeyAlias: "ops1.new" };
  guards.earlyGuard.check?.({}, { ...inputs, hostname: "ops1", core: [recreated] });
  await remove(updateOf());
  expect(SshConnection.connect).toHaveBeenCalledWith(recreated);
});
