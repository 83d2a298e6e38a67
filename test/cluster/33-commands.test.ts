import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import type { Job } from "../../cli/jobs/jobs";
import { type CommandResult, run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { demoNginxFile, LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

const name = "of-commands";
const folder = mkdtempSync(join(tmpdir(), "drover-commands-"));
let cluster: LocalCluster;

const drover = (...words: string[]): Promise<CommandResult> => run("./drover", words, { timeoutSeconds: 120 });

/** Writes a definition based on demo-nginx, and returns its path. */
function appFile(changes: object): string {
  const file = join(folder, "app.json");
  const demo = JSON.parse(readFileSync(demoNginxFile, "utf8"));
  const healthChecks = [{ ...demo.healthChecks[0], intervalSeconds: 1 }];
  writeFileSync(file, JSON.stringify({ ...demo, id: name, instances: 1, healthChecks, ...changes }));
  return file;
}

beforeAll(async () => {
  cluster = await LocalCluster.running();
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  const apps = await cluster.frontDoor.marathon<{ apps: { id: string }[] }>("/v2/apps");
  if (apps.apps.some(({ id }) => id === `/${name}`)) await succeeded(drover("remove", name, "--yes"));
});

it("`deploy` and `status` explain why an app cannot be placed", async () => {
  const waiting = await drover("deploy", appFile({ cpus: 1000 }), "--timeout", "3");
  expect(waiting.output).toContain(`${name} is not up after 3 s: 0 of 1 healthy: no slave has 1000 cpus free.`);
  expect(waiting.code).toBe(1);
  const status = await drover("status", "--timeout", "30");
  expect(status.stdout).toMatch(
    new RegExp(`NO +apps +${name}: 0 of 1 healthy: no slave has 1000 cpus free, for \\d+ s`),
  );
  expect(status.code).toBe(1);
});

it("a corrected definition replaces the waiting one and serves immediately", async () => {
  const { stdout } = await succeeded(drover("deploy", appFile({})));
  expect(stdout).toBe(`${cluster.outputs.endpoints.frontDoor?.replace("//", `//${name}.`)}\n`);
  expect((await cluster.frontDoor.request(name, "/?from=a-test")).status).toBe(200);
});

it("`scale`, `apps`, `logs`, `exec` and `status` work on the app", async () => {
  await succeeded(drover("scale", name, "2"));
  const words = ["printf", "%s|", "two  words", "it's $HOME"];
  const [apps, logs, inTask, status] = await Promise.all(
    [
      ["apps", "--json"],
      ["logs", name],
      ["exec", name, "--", ...words],
      ["status", "--timeout", "30"],
    ].map((line) => succeeded(drover(...line))),
  );
  expect(JSON.parse(apps?.stdout ?? "")).toContainEqual({
    id: `/${name}`,
    healthy: 2,
    running: 2,
    wanted: 2,
    address: cluster.outputs.endpoints.frontDoor?.replace("//", `//${name}.`),
    trouble: null,
    kind: "app",
    state: "healthy",
    reasons: [],
  });
  expect(logs?.stdout).toMatch(/^slave-\d+\/[0-9a-f]{4} \| .*GET \/\?from=a-test /m);
  expect(inTask?.stdout).toBe("two  words|it's $HOME|");
  expect(status?.stdout).toContain("Cluster selftest: healthy");
});

it("`open` only prints the URL without a terminal", async () => {
  const { frontDoor } = cluster.outputs.endpoints;
  const [service, app] = await Promise.all([succeeded(drover("open")), succeeded(drover("open", name))]);
  expect(service.stdout).toBe(`${frontDoor}\n`);
  expect(app.stdout).toBe(`${frontDoor?.replace("//", `//${name}.`)}\n`);
});

it("`logs` shows a service on all machines, and a machine's journal", async () => {
  const [service, machine] = await Promise.all(
    ["zookeeper", "slave-000"].map((wanted) => succeeded(drover("logs", wanted, "-n", "5"))),
  );
  const machinesIn = (text = "") => new Set(text.match(/^\S+(?= \| )/gm));
  expect(machinesIn(service?.stdout)).toEqual(new Set(cluster.core().map(({ hostname }) => hostname)));
  expect(machinesIn(machine?.stdout)).toEqual(new Set(["slave-000"]));
  expect(machine?.stdout).toMatch(/^slave-000 \| \w{3} \d\d \d\d:\d\d:\d\d /m);
});

it("`run` starts a job immediately, and `jobs` reports the result", async () => {
  const schedule = "R/2099-01-01T00:00:00Z/P1D";
  const ask = (method: string, path: string, body?: object) =>
    cluster.frontDoor.request("chronos", `/v1/scheduler/${path}`, { method, body, password: true });
  const posted = await ask("POST", "iso8601", { name, command: "true", schedule, cpus: 0.1, mem: 32 });
  expect(posted.status, posted.body).toBeLessThan(300);
  onTestFinished(async () => void (await ask("DELETE", `job/${name}`)));
  await succeeded(drover("run", name));
  const job = await until("the end of the job", 60, async () => {
    const { stdout } = await succeeded(drover("jobs", "--json"));
    const found = (JSON.parse(stdout) as Job[]).find((each) => each.name === name);
    ensure(found?.state === "idle" && (found.lastSuccess ?? found.lastError) !== null, stdout);
    return found;
  });
  expect(job).toEqual({
    name,
    runs: schedule,
    state: "idle",
    lastSuccess: expect.any(String),
    lastError: null,
    verdict: expect.objectContaining({ state: "healthy" }),
  });
});

it("a failed job shows its exit code and output, and can be removed", async () => {
  const [job, file] = ["failing-job", join(folder, "job.yaml")];
  const command = "echo disk is full >&2; exit 7";
  writeFileSync(file, `name: ${job}\ncommand: ${command}\nschedule: R/2099-01-01T00:00:00Z/P1D\nretries: 0\nmem: 32\n`);
  await succeeded(drover("deploy", file));
  onTestFinished(async () => void (await succeeded(drover("remove", job, "--job", "--yes"))));
  await succeeded(drover("run", job));
  await until("the job's failure", 60, async () => {
    const { stdout } = await drover("jobs");
    ensure(stdout.includes("status 7"), stdout);
    return true;
  });
  expect((await succeeded(drover("logs", job))).stdout).toContain("| disk is full");
});

it("`remove` deletes the app and its tasks", async () => {
  await succeeded(drover("remove", name, "--yes"));
  const { tasks } = await cluster.frontDoor.marathon<{ tasks: { appId: string }[] }>("/v2/tasks");
  expect(tasks.filter(({ appId }) => appId === `/${name}`)).toEqual([]);
  expect((await drover("logs", name)).output).toContain(`there is no app or job ${name}`);
});

it("`audit` reports who removed the app, and every core machine stores the entry", async () => {
  const last = JSON.parse((await succeeded(drover("audit", name, "-n", "1", "--json"))).stdout);
  expect(last).toMatchObject([{ user: "admin", method: "DELETE", path: `/v2/apps/${name}`, status: 200 }]);
  const find = `sudo grep -rl ${Date.parse(last[0].time)} /disk/ssd/data/edge/audit`;
  for (const { hostname } of cluster.core()) {
    await until(`a copy on ${hostname}`, 60, () => onMachine(stack, cluster.outputs, hostname, find));
  }
});
