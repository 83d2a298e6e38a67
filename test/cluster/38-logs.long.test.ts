import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import type { Job } from "../../cli/jobs/jobs";
import { type CommandResult, RunningCommand, run, succeeded } from "./support/cli";
import { LocalCluster } from "./support/local";
import { ensure, until } from "./support/until";

const folder = mkdtempSync(join(tmpdir(), "drover-logs-"));
const small = { cpus: 0.05, mem: 32 };
const image = "nginx:latest";
const inDocker = { ...small, portDefinitions: [], container: { type: "DOCKER", docker: { image } } };
const manualJob = { ...small, schedule: "R/2099-01-01T00:00:00Z/P1D", retries: 0 };

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words, { timeoutSeconds: 180 });

beforeAll(() => LocalCluster.running().then(() => {}));
afterAll(() => rmSync(folder, { recursive: true }));

async function update(definition: object): Promise<void> {
  writeFileSync(join(folder, "definition.json"), JSON.stringify(definition));
  await succeeded(drover("deploy", join(folder, "definition.json")));
}

async function deploy(definition: { id?: string; name?: string; [field: string]: unknown }): Promise<void> {
  const { id = "", name } = definition;
  onTestFinished(async () => void (await drover("remove", ...(name ? [name, "--job"] : [id]), "--yes")));
  await update(definition);
}

const textsOf = (stdout: string): string[] => stdout.split("\n").flatMap((line) => line.split(" | ").slice(1));

/** The log, once it ends with this line. */
function logUpTo(last: string, ...words: string[]): Promise<string[]> {
  return until(`the line ${last}`, 60, async () => {
    const texts = textsOf((await succeeded(drover("logs", ...words))).stdout);
    ensure(texts.at(-1) === last, `the log ends with ${texts.at(-1)}`);
    return texts;
  });
}

it("prints any number of lines, with both streams in their order and with their times", async () => {
  const steps = "for i in 1 2; do sleep 1; echo step $i; sleep 1; echo error $i >&2; done";
  await deploy({ id: "of-logs", ...inDocker, cmd: `seq -f '%05g ${"x".repeat(94)}' 6000; ${steps}; exec sleep 999` });
  const texts = await logUpTo("error 2", "of-logs", "-n", "5000");
  expect(texts.slice(0, -4).map((text) => Number.parseInt(text, 10))).toEqual(
    Array.from({ length: 4996 }, (_, index) => index + 1005),
  );
  expect(texts.slice(-4)).toEqual(["step 1", "error 1", "step 2", "error 2"]);
  const [time = ""] = textsOf((await drover("logs", "of-logs", "-n", "3", "--timestamps")).stdout)[0]?.split(" ") ?? [];
  expect(await logUpTo("error 2", "of-logs", "--since", time)).toEqual(["error 1", "step 2", "error 2"]);
  expect(await logUpTo("error 2", "of-logs", "--stream", "stderr", "-n", "2")).toEqual(["error 1", "error 2"]);
});

it("follows across rotations, and announces any gap", async () => {
  const cmd = `n=0; while :; do n=$((n+1)); echo $n ${"x".repeat(400)}; sleep 0.1; done`;
  await deploy({ id: "of-rotation", ...inDocker, cmd, env: { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "20KB" } });
  const following = new RunningCommand("./drover", ["logs", "of-rotation", "-f", "-n", "1"]);
  await until("several rotations", 120, async () => {
    const [last = ""] = textsOf((await drover("logs", "of-rotation", "-n", "1")).stdout);
    ensure(Number.parseInt(last, 10) > 300, last);
    return true;
  });
  await succeeded(drover("remove", "of-rotation", "--yes"));
  const { stdout, output } = await succeeded(following.ended);
  const numbers = textsOf(stdout).map((text) => Number.parseInt(text, 10));
  const gaps = numbers.filter((number, index) => index > 0 && number - 1 !== numbers[index - 1]);
  // A host that stalls the reader for several seconds causes a real gap.
  expect(gaps).toHaveLength(output.split("are missing here").length - 1);
  expect(numbers.length).toBeGreaterThan(100);
});

it("prints the containers of a pod", async () => {
  const container = (name: string) => ({
    ...{ name, resources: small, image: { kind: "DOCKER", id: image } },
    exec: { command: { shell: `echo from ${name}; exec sleep 999` } },
  });
  await deploy({ id: "/of-logs-pod", containers: [container("main"), container("side")] });
  expect(await logUpTo("from side", "of-logs-pod", "--container", "side")).toEqual(["from side"]);
  expect((await drover("logs", "of-logs-pod")).stdout).toMatch(/^slave-\d+\/[0-9a-f]{4}\/main \| from main$/m);
});

it("a script gets a run's output and result, and never those of an earlier run", async () => {
  const job = { ...manualJob, name: "Of logs #2", command: "echo migrating; exit 4", container: { image } };
  await deploy(job);
  const failed = await drover("run", job.name, "--wait");
  expect([failed.code, textsOf(failed.stdout)]).toEqual([4, ["migrating"]]);

  await update({ ...job, command: "echo migrated", cpus: 40 });
  await succeeded(drover("run", job.name));
  const following = new RunningCommand("./drover", ["logs", job.name, "-f"]);
  await until("the reason", 60, async () => {
    const { stdout } = await drover("jobs");
    ensure(stdout.includes("no slave has 40 cpus free"), stdout);
    return true;
  });
  await update({ ...job, command: "echo migrated" });
  expect(textsOf((await succeeded(following.ended)).stdout)).toEqual(["migrated"]);
});

it("a hung job is reported, and can be disabled, stopped and given a timeout", async () => {
  const job = { ...manualJob, name: "of-logs-hung", command: "echo waiting; sleep 999", schedule: "R//PT5S" };
  const listed = async (): Promise<Job | undefined> =>
    (JSON.parse((await drover("jobs", "--json")).stdout) as Job[]).find(({ name }) => name === job.name);
  await deploy(job);
  await until("the blocked run", 60, async () => {
    const found = await listed();
    ensure(found?.verdict.reasons.some(({ cause }) => cause === "blocking-run") === true, JSON.stringify(found));
    return true;
  });
  await succeeded(drover("disable", job.name));
  await succeeded(drover("stop", job.name));
  expect(await listed()).toMatchObject({ state: "disabled", lastStopped: expect.any(String), lastError: null });

  await update({ ...job, schedule: manualJob.schedule, maxCompletionTime: 2, disabled: true });
  await succeeded(drover("enable", job.name));
  const { code, output } = await drover("run", job.name, "--wait");
  expect([code, output]).toEqual([1, expect.stringContaining("failed: timed out after 2 s")]);
});
