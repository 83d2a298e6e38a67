import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type Job, Scheduler } from "./scheduler";
import { BackupStore } from "./store";

/** Never due again during a test. */
const schedule = "0 0 29 2 *";
let zookeeper: TestZookeeper;

beforeAll(async () => {
  zookeeper = await startZookeeper("backup");
});
afterAll(() => zookeeper.remove());

/** A member of a cluster whose first backup has been due for years. */
async function member(path: string, machine: string, job: Job): Promise<Scheduler> {
  const store = new BackupStore({ servers: [zookeeper.server], path }, "/r");
  onTestFinished(() => store.close());
  await store.write({ ...(await store.read()), since: "2000-01-01T00:00:00.000Z" });
  return new Scheduler({ store, schedule, machine, job });
}

it("one core machine takes a due backup, and all report it", async () => {
  const ran: string[] = [];
  let finish = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const job = (id: string) => async () => {
    ran.push(id);
    await finished;
    return { id };
  };
  const [first, second] = [await member("/one", "a", job("1")), await member("/one", "b", job("2"))];
  const running = first.runIfDue();
  await expect.poll(() => ran, { timeout: 60_000 }).toEqual(["1"]);
  await second.runIfDue();
  expect(await second.runNow()).toBe(false);
  expect((await second.status()).running?.machine).toBe("a");
  finish();
  await running;
  await second.runIfDue();
  expect(ran).toEqual(["1"]);
  expect(await second.status()).toMatchObject({ last: { id: "1" }, overdue: false });
});

it("reports a failure without retrying at once, until a backup succeeds", async () => {
  let calls = 0;
  const scheduler = await member("/failing", "a", async () => {
    if (++calls === 1) throw new Error("the disk is full");
    return { id: "2" };
  });
  await expect(scheduler.runIfDue()).rejects.toThrow("the disk is full");
  await scheduler.runIfDue();
  expect(await scheduler.status()).toMatchObject({ failure: { error: "the disk is full" }, overdue: true });
  expect(await scheduler.runNow()).toBe(true);
  expect((await scheduler.status()).failure).toBeUndefined();
});

it("takes no backup during a restore", async () => {
  const client = await zookeeper.client({ sessionTimeoutMs: 30_000 });
  onTestFinished(() => client.close());
  await client.mkdirp("/drover/restore");
  onTestFinished(() => client.remove("/drover/restore"));
  const scheduler = await member("/restoring", "a", async () => ({ id: "1" }));
  await expect(scheduler.runIfDue()).rejects.toThrow("a restore is running");
  expect((await scheduler.status()).last).toBeUndefined();
});
