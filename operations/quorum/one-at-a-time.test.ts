import { expect, it, vi } from "vitest";
import { OneAtATime } from "./one-at-a-time";

vi.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(setImmediate) }));

const healthy = async () => [];
const tell = () => {};

it("of machines that all look healthy one goes, and the next only when that one was made again", async () => {
  const order = new OneAtATime();
  const turns = await Promise.allSettled(["a", "b", "c"].map((name) => order.turn(name, healthy, 0, tell)));
  expect(turns.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
  order.isBack("c");
  await expect(order.turn("b", healthy, 0, tell)).rejects.toThrow("a is being made again");
  order.isBack("a");
  await order.turn("b", healthy, 0, tell);
});

it("a broken machine gets past one that has asked before it, and waits for it", async () => {
  const order = new OneAtATime();
  let wrong = ["b does not serve"];
  const waiting = order.turn("a", async () => wrong, 10_000, tell);
  await order.turn("b", healthy, 0, tell);
  wrong = [];
  order.isBack("b");
  await waiting;
});
