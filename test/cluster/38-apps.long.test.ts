import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { App } from "@drover/lib/marathon/types";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { root, stateDir } from "../../cli/host/paths";
import { configFile } from "../../cli/pulumi/stack";
import { npm, pulumi, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { ensure, until } from "./support/until";

const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;

/** Declares exactly these definitions in the environment file. */
function declare(definitions: Record<string, object>, settings: object = {}): void {
  const apps = Object.entries(definitions).map(([name, definition]) => {
    const file = join(stateDir, `test-${name}.json`);
    writeFileSync(file, JSON.stringify(definition));
    return [name, { definition: relative(root, file), ...settings }];
  });
  const declared = parseDocument(config);
  declared.setIn(["config", "drover:apps"], Object.fromEntries(apps));
  writeFileSync(configFile(stack), declared.toString());
}

const web = (more: object = {}) => ({
  id: "/declared/web",
  instances: 1,
  cpus: 0.1,
  mem: 32,
  cmd: "exec sleep 10000",
  ...more,
});
const job = { name: "declared", command: "true", schedule: "R/2035-01-01T00:00:00Z/P1D", cpus: 0.1, mem: 32 };
const up = (...more: string[]) => pulumi(["up", "--yes", "--skip-preview", "-s", stack, ...more]);
const preview = () => pulumi(["preview", "--diff", "-s", stack]);
const group = (...apps: object[]) => ({ id: "declared-group", apps });
const found = async (id = "declared/web") => (await cluster.frontDoor.marathon<{ app: App }>(`/v2/apps/${id}`)).app;
const foundJob = () => cluster.frontDoor.request("chronos", "/v1/scheduler/job/declared", { password: true });

beforeAll(async () => {
  cluster = await LocalCluster.running();
});
afterAll(async () => {
  writeFileSync(configFile(stack), config);
  await succeeded(up());
});

it("adopts a running app without restarting it", async () => {
  await cluster.frontDoor.marathon("/v2/apps", { method: "POST", body: web() });
  const running = () =>
    until("its task", 60, async () => {
      const { tasks } = await cluster.frontDoor.marathon<{ tasks: { id: string; state: string }[] }>(
        "/v2/apps/declared/web/tasks",
      );
      ensure(tasks.length === 1 && tasks[0]?.state === "TASK_RUNNING", tasks);
      return tasks[0]?.id;
    });
  const before = await running();
  declare({ web: web() });
  await succeeded(up());
  expect(await running()).toBe(before);
});

it("deploys declared apps and jobs, and previews a changed field", async () => {
  const app = web({ cmd: 'test "$TOKEN" = hidden-token && exec sleep 10000', labels: { old: "yes" } });
  const both = group(web({ id: "a" }), web({ id: "b" }));
  declare({ web: app, job, group: both }, { secrets: { TOKEN: "hidden-token" } });
  expect((await succeeded(up())).output).not.toContain("hidden-token");
  expect(await found()).toMatchObject({ tasksRunning: 1, env: { TOKEN: expect.stringMatching(/^sealed:/) } });
  expect((await foundJob()).status).toBe(200);
  declare({ web: { ...app, mem: 48 }, job, group: both }, { secrets: { TOKEN: "hidden-token" } });
  const { output } = await succeeded(preview());
  const changes = output.split("\n").filter((line) => /^\s+[~+-] \w+\s*: /.test(line));
  expect(changes.map((line) => line.trim().replace(/\s+/g, ""))).toEqual(["~definition:{", "~mem:32=>48"]);
});

it("preview and `up` reject an invalid definition and change nothing", async () => {
  declare({ web: web({ cpus: "much" }), job });
  const { code, output } = await preview();
  expect(code).not.toBe(0);
  expect(output).toContain("cpus: must be a number");
  const refused = await npm("up");
  expect(refused.output).toMatch(/drover:apps.web.definition: .*: cpus: must be /);
  expect(refused.output).not.toContain("pulumi up");
  expect(await found()).toMatchObject({ cpus: 0.1 });
});

it("removes fields and members that a definition drops, and keeps the service port", async () => {
  const { portDefinitions } = await found();
  declare({ web: web({ id: "declared/web" }), job, group: group(web({ id: "a", mem: 48 })) });
  await succeeded(up());
  expect(await found()).not.toHaveProperty("labels.old");
  expect((await found()).portDefinitions).toEqual(portDefinitions);
  expect(await found("declared-group/a")).toMatchObject({ mem: 48, tasksRunning: 1 });
  await expect(found("declared-group/b")).rejects.toThrow("404");
});

it("a refresh detects a manual change, and `up` reverts it", async () => {
  declare({ web: web(), job });
  const change = { method: "POST", body: { ...job, command: "false" }, password: true };
  expect((await cluster.frontDoor.request("chronos", "/v1/scheduler/iso8601", change)).status).toBeLessThan(300);
  await cluster.frontDoor.marathon("/v2/apps/declared/web", { method: "PUT", body: { cpus: 0.2 } });
  expect((await succeeded(up("--refresh"))).output).toMatch(/MarathonApp +web +updated/);
  expect(JSON.parse((await foundJob()).body)).toMatchObject({ command: "true" });
  expect(await found()).toMatchObject({ cpus: 0.1 });
});

it("a failing change reports its cause and log, and rolls back if configured", async () => {
  const cmd = "echo no such table >&2; exit 3";
  declare({ web: web({ cmd, backoffSeconds: 0 }), job }, { rollBack: true, timeoutSeconds: 15 });
  const { code, output } = await up();
  expect(code).not.toBe(0);
  expect(output).toContain("exited with status 3");
  expect(output).toContain("no such table");
  expect(await found()).toMatchObject({ cmd: "exec sleep 10000" });
});

it("a change to a missing image is rolled back", async () => {
  const container = { type: "DOCKER", docker: { image: "docker.marathon.mesos:5000/none" } };
  declare({ web: web({ container }), job }, { rollBack: true, timeoutSeconds: 10 });
  expect((await up()).output).toContain("The change was rolled back");
  expect(await found()).not.toHaveProperty("container.docker");
});

it("removes apps and jobs that the environment stops declaring", async () => {
  writeFileSync(configFile(stack), config);
  await succeeded(up());
  expect((await cluster.frontDoor.request("marathon", "/v2/apps/declared/web", { password: true })).status).toBe(404);
  expect((await foundJob()).status).toBe(400);
});
