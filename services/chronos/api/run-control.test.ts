import { attemptsOfRun, type ChronosClient } from "@drover/lib/chronos/client";
import type { RunStatus } from "@drover/lib/chronos/job-status";
import { taskOwner } from "@drover/lib/mesos/task-owner";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { serve } from "../test/served-chronos";
import { never, SimulatedChronos } from "../test/simulated-chronos";

const start = Date.parse("2030-01-10T03:00:00Z");
const at = (seconds: number): string => new Date(start + seconds * 1000).toISOString();
const setClock = (seconds: number): void => void vi.setSystemTime(at(seconds));

let chronos: SimulatedChronos;
let client: ChronosClient;

async function setUp(isEarlier: boolean): Promise<void> {
  vi.useFakeTimers({ toFake: ["Date"], now: start });
  chronos = await SimulatedChronos.start(undefined, { retryMs: 60_000 });
  ({ client } = await serve(chronos, isEarlier));
}
afterEach(() => void vi.useRealTimers());

const post = (fields: object = {}): Promise<void> => chronos.post({ name: "job", schedule: never, ...fields });
const attempts = async (id: string): Promise<RunStatus[]> => attemptsOfRun(await client.status("job"), id);
const states = async (id: string): Promise<string[]> => (await attempts(id)).map(({ state }) => state);

describe.each([
  ["this release", false],
  ["an earlier release", true],
])("with a Chronos of %s", (_, isEarlier) => {
  beforeEach(() => setUp(isEarlier));

  it("a run is followed through its retry, and is never confused with an earlier run", async () => {
    await post({ retries: 1 });
    await chronos.update(await chronos.run("job"), "TASK_FINISHED");
    setClock(10);
    const id = await client.start("job");
    expect(await states(id)).toEqual(["queued"]);
    const [first] = await chronos.launch();
    expect(await states(id)).toEqual(["running"]);
    await chronos.update(first, "TASK_FAILED", undefined, "Command exited with status 4");
    expect(await attempts(id)).toMatchObject([{ state: "failed", isRetried: true }, { state: "queued" }]);
    setClock(70);
    await chronos.update((await chronos.launch())[0], "TASK_FAILED", undefined, "Command exited with status 5");
    const [, last, ...more] = await attempts(id);
    expect([last?.message, last?.isRetried, more]).toEqual(["Command exited with status 5", undefined, []]);
    expect((await client.statuses())[0]?.ended[0]?.message).toBe("Command exited with status 5");
  });

  it("a hung run is reported as blocking the next, until it is stopped", async () => {
    await post({ schedule: `R/${at(0)}/PT10S` });
    const [taskId] = await chronos.launch();
    expect((await client.status("job")).blocked).toBeUndefined();
    setClock(600);
    const [status] = await client.statuses();
    expect(status).toMatchObject({ current: [{ since: at(0) }], blocked: { by: String(start), since: at(10) } });
    expect(await client.stop("job")).toEqual([String(start)]);
    expect(chronos.killed).toEqual([taskId]);
    await chronos.update(taskId, "TASK_KILLED");
    expect(await states(String(start))).toEqual(["stopped"]);
    expect(await chronos.launch()).toHaveLength(1);
  });

  it("a disabled job does not run, and keeps its definition", async () => {
    await post({ name: "Nightly report #2", command: "report" });
    const before = chronos.job("Nightly report #2");
    await client.setDisabled("Nightly report #2", true);
    await expect(client.start("Nightly report #2")).rejects.toMatchObject({ status: 409, message: /is disabled/ });
    await client.setDisabled("Nightly report #2", false);
    expect(chronos.job("Nightly report #2")).toEqual(before);
    await client.start("Nightly report #2");
    const [taskId = ""] = await chronos.launch();
    expect(taskOwner(taskId)).toEqual({ job: "Nightly report #2" });
    await chronos.update(taskId, "TASK_FINISHED");
    expect(chronos.job("Nightly report #2").successCount).toBe(1);
  });

  it("a run that would be dropped is rejected with the reason", async () => {
    await post();
    await expect(client.stop("job")).rejects.toThrow("job has no run to stop");
    await client.start("job");
    await expect(client.start("job")).rejects.toThrow("cannot start job: a run is already queued");
    await chronos.launch();
    await expect(client.start("job")).rejects.toThrow("cannot start job: the job is already running");
    await expect(client.status("other")).rejects.toMatchObject({ status: 400 });
  });
});

describe("controlling runs", () => {
  beforeEach(() => setUp(false));

  it.each([
    [{ cpus: 40_000 }, { kind: "resources", needs: { cpus: 40_000, mem: 128, disk: 256 }, short: ["cpus"] }],
    [{ constraints: [["rack", "EQUALS", "a"]] }, { kind: "constraints", constraints: ["rack EQUALS a"] }],
  ])("a queued run says why it waits, and since when: %j", async (fields, waitsFor) => {
    await post(fields);
    const id = await client.start("job");
    setClock(30);
    await chronos.launch();
    expect(await attempts(id)).toMatchObject([{ state: "queued", since: at(0), waitsFor }]);
  });

  it("a run waits for a block volume that another job has mounted", async () => {
    const container = {
      image: "db",
      volumes: [{ containerPath: "/d", external: { name: "data", provider: "drover" } }],
    };
    await chronos.post({ name: "holder", schedule: never, container }, { name: "job", schedule: never, container });
    await chronos.run("holder");
    expect(await attempts(await client.start("job"))).toMatchObject([{ waitsFor: { volumes: ["data"] } }]);
  });

  it("a child that misses its parent's trigger is reported as blocked", async () => {
    await chronos.post({ name: "parent", schedule: never }, { name: "job", parents: ["parent"] });
    await chronos.run("job");
    setClock(20);
    await chronos.update(await chronos.run("parent"), "TASK_FINISHED");
    expect((await client.status("job")).blocked).toEqual({ by: String(start), since: at(20) });
  });

  it("a stopped run that the schedule queued is not queued again", async () => {
    await post({ schedule: `R/${at(0)}/PT1H`, cpus: 40_000 });
    await chronos.launch();
    const [id = ""] = await client.stop("job");
    await chronos.launch();
    expect(await client.status("job")).toMatchObject({
      current: [],
      ended: [{ id, state: "stopped" }],
      nextRun: at(3600),
    });
  });

  it("stopping a run cancels its retry, also for a new leader", async () => {
    await post();
    await chronos.update(await chronos.run("job"), "TASK_FAILED");
    await client.stop("job");
    expect(await states(String(start))).toEqual(["failed", "stopped"]);
    setClock(120);
    expect(await (await chronos.failOver()).launch()).toEqual([]);
  });

  it("one of several concurrent runs can be stopped", async () => {
    await post({ concurrent: true });
    const first = await client.start("job");
    await chronos.launch();
    const second = await client.start("job");
    const taskIds = await chronos.launch();
    await client.stop("job", second);
    expect([await states(first), await states(second), chronos.killed]).toEqual([["running"], ["stopping"], taskIds]);
    await expect(client.stop("job", "7")).rejects.toThrow("job has no run 7 to stop");
  });

  it("a run of a disabled job finishes, and its failure counts although it is not retried", async () => {
    await post();
    const taskId = await chronos.run("job");
    await client.setDisabled("job", true);
    await chronos.update(taskId, "TASK_FAILED", "REASON_CONTAINER_LIMITATION_MEMORY", "out of memory");
    expect(await client.status("job")).toMatchObject({
      current: [],
      lastError: at(0),
      ended: [{ state: "failed", reason: "REASON_CONTAINER_LIMITATION_MEMORY", message: "out of memory" }],
    });
  });

  it.each(["R5/2030-01-10T04:00:00Z/P1D", "0 4 * * *"])("enabling skips the missed starts of %s", async (schedule) => {
    await post({ schedule });
    await client.setDisabled("job", true);
    vi.setSystemTime("2030-01-20T12:00:00Z");
    await client.setDisabled("job", false);
    expect(await chronos.launch()).toEqual([]);
    expect((await client.status("job")).nextRun).toBe("2030-01-21T04:00:00.000Z");
  });

  const timedOut = { state: "failed", message: "timed out after 10 s (maxCompletionTime)" };

  it("a run that its executor times out names the timeout", async () => {
    await post({ maxCompletionTime: 10, retries: 0 });
    await chronos.update(await chronos.run("job"), "TASK_FAILED", "REASON_MAX_COMPLETION_TIME_REACHED", "Killed");
    expect(await attempts(String(start))).toMatchObject([timedOut]);
  });

  it.each([false, true])("a timeout that is set later ends a hung run as a failure (async: %s)", async (async) => {
    await post({ retries: 0, async });
    const taskId = await chronos.run("job");
    if (async) await chronos.update(taskId, "TASK_FINISHED");
    await post({ retries: 0, async, maxCompletionTime: 10 });
    await chronos.tracker.enforceTimeouts(start + 9_000);
    expect(await states(String(start))).toEqual(["running"]);
    await chronos.tracker.enforceTimeouts(start + 20_000);
    expect(chronos.killed).toEqual(async ? [] : [taskId]);
    if (!async) await chronos.update(taskId, "TASK_KILLED");
    expect(await attempts(String(start))).toMatchObject([timedOut]);
    expect(chronos.failures).toMatchObject([{ reason: timedOut.message }]);
  });

  it.each([
    [{ arguments: "a" }, "arguments: must be a list"],
    [{ fetch: ["a"] }, 'fetch.0: must be an object such as {"uri": '],
  ])("%j is rejected in plain words", async (fields, message) => {
    await expect(post(fields)).rejects.toThrow(message);
  });

  it.each([
    ["a:b", "it contains ':'. Use the letters"],
    ["a\u00a0b", "it contains the character U+00A0"],
    ["a ", "it starts or ends with a space"],
    ["", "it is empty"],
  ])("the name %j is rejected with the cause", async (name, cause) => {
    await expect(post({ name })).rejects.toThrow(`the job's name is invalid: ${cause}`);
  });
});
