import { formatEntry, type LogOutput } from "@drover/lib/mesos/logs/entry";
import { modelAgent } from "@drover/lib/mesos/test/model-agent";
import { ModelSandbox } from "@drover/lib/mesos/test/model-sandbox";
import { waitFor } from "@drover/lib/test/wait";
import { describe, expect, it, vi } from "vitest";
import { serve } from "../../services/chronos/test/served-chronos";
import { never, SimulatedChronos } from "../../services/chronos/test/simulated-chronos";
import { jobLog } from "../logs/workload-log";
import { mockCluster } from "../test/cluster";
import { allJobs, currentState, lastRun, problemsOf, runJob } from "./jobs";
import { awaitRun, stopRuns } from "./runs";

vi.mock("node:timers/promises", async (original) => {
  const timers = await original<typeof import("node:timers/promises")>();
  return {
    ...timers,
    setTimeout: (_: number, value: unknown, options: object) => timers.setTimeout(5, value, options),
  };
});

/** A Chronos with the job `migrate`, and an agent whose tasks are played by the test. */
async function setUp(fields: object, isEarlier = false) {
  const chronos = await SimulatedChronos.start();
  await chronos.post({ name: "migrate", schedule: never, retries: 0, ...fields });
  const summary = { slaves: [{ id: "agent", hostname: "slave" }], frameworks: [{ id: "f", name: "chronos" }] };
  const { cluster } = await mockCluster({ "GET /state-summary": [{ body: summary }] });
  const sandboxes = new Map<string, ModelSandbox>();
  Object.assign(cluster.endpoints, { chronos: (await serve(chronos, isEarlier)).url });
  Object.assign(cluster.link, { dial: await modelAgent(sandboxes) });
  const printed: string[] = [];
  const output: LogOutput = (entries) => {
    printed.push(
      ...entries.map((entry) =>
        formatEntry(entry)
          .replace(/^slave\/\d+:/, "")
          .trim(),
      ),
    );
  };
  /** Launches the queued run. Without a status, it keeps running. */
  const play = async (text: string, status?: number): Promise<string> => {
    const [taskId = ""] = await chronos.launch();
    sandboxes.set(taskId, new ModelSandbox());
    sandboxes.get(taskId)?.write("stdout", `${text}\n`);
    const state = status === 0 ? "TASK_FINISHED" : "TASK_FAILED";
    if (status !== undefined) await chronos.update(taskId, state, undefined, `Command exited with status ${status}`);
    return taskId;
  };
  return { chronos, cluster, printed, output, play };
}

describe.each([
  ["this release", false],
  ["an earlier release", true],
])("with a Chronos of %s", (_, isEarlier) => {
  it("following waits for the queued run, and never reports the one before", async () => {
    const { cluster, printed, output, play } = await setUp({}, isEarlier);
    await runJob(cluster, "migrate");
    await play("earlier", 0);
    await runJob(cluster, "migrate");
    await jobLog(cluster, "migrate", { lines: 5, follow: false }, output);
    expect(printed.splice(0)).toEqual(["0 | earlier", "0 succeeded", expect.stringMatching(/^a newer run is queued/)]);
    const following = jobLog(cluster, "migrate", { lines: 5, follow: true }, output);
    await waitFor("the wait to be reported", () => printed.length > 0);
    await play("later", 4);
    expect((await following).run?.state).toBe("failed");
    expect(printed).toEqual([
      expect.stringMatching(/^migrate is queued: /),
      "0 | later",
      "0 failed: Command exited with status 4",
    ]);
  }, 30_000);

  it("waiting prints every attempt, and returns the last exit status", async () => {
    const { cluster, printed, output, play } = await setUp({ retries: 1 }, isEarlier);
    const waiting = awaitRun(cluster, "migrate", await runJob(cluster, "migrate"), 60, output);
    await play("first", 3);
    await waitFor("the first attempt", () => printed.length === 2);
    await play("second", 7);
    expect(await waiting).toBe(7);
    expect(printed).toEqual([
      "0 | first",
      "0 failed: Command exited with status 3. It is retried",
      "1 | second",
      "1 failed: Command exited with status 7",
    ]);
  });

  it("a stopped run ends the wait with a failure", async () => {
    const { chronos, cluster, printed, output, play } = await setUp({}, isEarlier);
    const waiting = awaitRun(cluster, "migrate", await runJob(cluster, "migrate"), 60, output);
    const taskId = await play("hanging");
    const stopping = stopRuns(cluster, "migrate", undefined, 60);
    await waitFor("the kill", () => chronos.killed.length > 0);
    await chronos.update(taskId, "TASK_KILLED");
    expect([await waiting, (await stopping).length, printed]).toEqual([1, 1, ["0 | hanging", "0 was stopped"]]);
  });

  it("rejects a misspelt name, and a run that Chronos would drop", async () => {
    const { cluster } = await setUp({ disabled: true }, isEarlier);
    await expect(runJob(cluster, "migarte")).rejects.toThrow("there is no job migarte, did you mean migrate?");
    await expect(runJob(cluster, "migrate")).rejects.toThrow(/^cannot start migrate: the job is disabled/);
  });
});

it("a wait that times out says why the run has not ended", async () => {
  const { chronos, cluster, output } = await setUp({ cpus: 40_000 });
  const id = await runJob(cluster, "migrate");
  await chronos.launch();
  await expect(awaitRun(cluster, "migrate", id, 0.05, output)).rejects.toThrow(
    "stopped waiting after 0.05 s (--timeout). The run is queued: no slave has 40000 cpus free",
  );
});

it("a wait fails when its job is removed", async () => {
  const { chronos, cluster, printed, output, play } = await setUp({});
  const waiting = awaitRun(cluster, "migrate", await runJob(cluster, "migrate"), 60, output);
  await play("working");
  await waitFor("the output", () => printed.length > 0);
  await chronos.actions.remove("migrate");
  await expect(waiting).rejects.toThrow("migrate was removed before its run ended");
});

it("the list and the log name an out-of-memory kill, and the list a run that blocks the next", async () => {
  const { chronos, cluster, printed, output, play } = await setUp({ schedule: "R//PT0.001S" });
  await chronos.update(await play("allocating"), "TASK_FAILED", "REASON_CONTAINER_LIMITATION_MEMORY", "Killed");
  await jobLog(cluster, "migrate", { lines: 5, follow: false }, output);
  expect(printed).toEqual(["0 | allocating", "0 failed: Killed: out of memory"]);
  await play("hanging");
  const job = await waitFor("the next run to be due", async () =>
    (await allJobs(cluster)).find(({ verdict }) => verdict.reasons.length === 2),
  );
  const now = Date.now() + 35 * 60_000;
  expect([currentState(job, now), lastRun(job, now), problemsOf(job, now)]).toEqual([
    "1 running for 35 min",
    "failed 35 min ago",
    `run ${job.current?.[0]?.id} blocks the next run, for 35 min; Killed: out of memory`,
  ]);
});
