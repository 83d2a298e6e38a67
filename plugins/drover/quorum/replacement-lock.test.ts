import { expect, it, vi } from "vitest";
import { ReplacementLock } from "./replacement-lock";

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
