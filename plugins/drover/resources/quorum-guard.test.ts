import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { beforeEach, expect, it, vi } from "vitest";
import type { Operation } from "../../../operations/operation";
import { CoreRoutes } from "../quorum/core-routes";
import { type MockState, mockConnection } from "../test/mock-cluster";
import { updateOf } from "../test/operation";
import { coreGuards, ReplacementLock } from "./quorum-guard";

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

vi.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(setImmediate) }));

const healthy = async () => [];
const report = () => {};

it("admits one healthy machine, and the next only after that one is released", async () => {
  const lock = new ReplacementLock();
  const results = await Promise.allSettled(["a", "b", "c"].map((name) => lock.acquire(name, healthy, 0, report)));
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
  lock.release("c");
  await expect(lock.acquire("b", healthy, 0, report)).rejects.toThrow("a is being recreated");
  lock.release("a");
  await lock.acquire("b", healthy, 0, report);
});

it("a broken machine overtakes an earlier request that is waiting for it", async () => {
  const lock = new ReplacementLock();
  let problems = ["b is not serving"];
  const waiting = lock.acquire("a", async () => problems, 10_000, report);
  await lock.acquire("b", healthy, 0, report);
  problems = [];
  lock.release("b");
  await waiting;
});
