import { once } from "node:events";
import { expect, it } from "vitest";
import { IdleRunner } from "./idle-runner";

it("gives up while a request is open, without starting the work", async () => {
  const runner = new IdleRunner(0);
  await runner.enter();
  const work = () => Promise.reject(new Error("it was started"));
  await expect(runner.run(work, 20)).rejects.toThrow("pushes kept interrupting");
});

it("does not start the work between two requests of a push", async () => {
  const runner = new IdleRunner(3_600_000);
  await runner.enter();
  runner.leave();
  await expect(runner.run(() => Promise.reject(new Error("it was started")), 0)).rejects.toThrow("pushes kept");
});

it("admits a request only after the work has stopped, and then repeats the work", async () => {
  const runner = new IdleRunner(0);
  const events: string[] = [];
  const running = runner.run(async (signal) => {
    events.push("start");
    if (events.length > 1) return { isDone: true };
    await once(signal, "abort");
    await new Promise(setImmediate);
    events.push("stop");
    throw signal.reason;
  }, 60_000);
  expect(await runner.run(async () => ({}), 0)).toBeUndefined();
  await runner.enter();
  events.push("request");
  runner.leave();
  expect(await running).toEqual({ isDone: true });
  expect(events).toEqual(["start", "stop", "request", "start"]);
});
