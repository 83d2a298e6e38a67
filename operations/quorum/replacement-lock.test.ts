import { expect, it, vi } from "vitest";
import { ReplacementLock } from "./replacement-lock";

vi.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(setImmediate) }));

const healthy = async () => [];
const tell = () => {};

it("of machines that all look healthy one goes, and the next only when that one was made again", async () => {
  const order = new ReplacementLock();
  const turns = await Promise.allSettled(["a", "b", "c"].map((name) => order.acquire(name, healthy, 0, tell)));
  expect(turns.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
  order.release("c");
  await expect(order.acquire("b", healthy, 0, tell)).rejects.toThrow("a is being made again");
  order.release("a");
  await order.acquire("b", healthy, 0, tell);
});

it("a broken machine gets past one that has asked before it, and waits for it", async () => {
  const order = new ReplacementLock();
  let wrong = ["b does not serve"];
  const waiting = order.acquire("a", async () => wrong, 10_000, tell);
  await order.acquire("b", healthy, 0, tell);
  wrong = [];
  order.release("b");
  await waiting;
});
