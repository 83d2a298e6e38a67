import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { VolumeReport } from "@drover/lib/volume-report";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { withCluster } from "../../cli/cluster/cluster";
import { root, stateDir } from "../../cli/host/paths";
import { configFile } from "../../cli/pulumi/stack";
import { npm, pulumi, run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";

let original: string;
let cluster: LocalCluster;

const ledger = {
  id: "/books/ledger",
  role: "books",
  cmd: "exec sleep 100000",
  cpus: 0.1,
  mem: 32,
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] },
};
const definitions = {
  app: ledger,
  group: { id: "/books", apps: [ledger] },
  job: { name: "audit", command: "true", schedule: "R/2035-01-01T00:00:00Z/P1D", cpus: 0.1, mem: 32 },
};
const fileOf = (kind: string) => join(stateDir, `test-deletion-${kind}.json`);
const bothNames = ["--delete-data", "volume:scratch", "--delete-data", "app:/books/ledger"];

function declare(apps: Record<string, keyof typeof definitions>, { withVolume = true } = {}): void {
  const document = parseDocument(original);
  const entries = Object.entries(apps).map(([key, kind]) => [key, { definition: relative(root, fileOf(kind)) }]);
  document.setIn(["config", "drover:apps"], Object.fromEntries(entries));
  if (withVolume) document.setIn(["config", "drover:blockVolumes", "scratch"], { sizeGb: 1 });
  writeFileSync(configFile(stack), document.toString());
}

const plainUp = (...more: string[]) => pulumi(["up", "--yes", "--skip-preview", "-s", stack, ...more]);
const inTerminal = (command: string, input: string) => run("script", ["-qec", command, "/dev/null"], { input });
const statusOf = async (service: "marathon" | "chronos", path: string) =>
  (await cluster.frontDoor.request(service, path, { password: true })).status;

async function tasks(): Promise<string[]> {
  const answer = await cluster.frontDoor.marathon<{ tasks: { id: string }[] }>("/v2/apps/books/ledger/tasks");
  return answer.tasks.map(({ id }) => id);
}

async function blockVolumes(): Promise<string[]> {
  const { volumes } = await withCluster(stack, (open) => open.request<VolumeReport>("frontDoor", "/api/volumes"));
  return volumes.map(({ name }) => name);
}

beforeAll(async () => {
  cluster = await LocalCluster.running();
  original = readFileSync(configFile(stack), "utf8");
  for (const [kind, definition] of Object.entries(definitions)) writeFileSync(fileOf(kind), JSON.stringify(definition));
  declare({ ledger: "app", audit: "job" });
  await succeeded(npm("up"));
});
afterAll(async () => {
  writeFileSync(configFile(stack), original);
  for (const kind of Object.keys(definitions)) rmSync(fileOf(kind), { force: true });
  await succeeded(npm("up", bothNames));
});

it("renaming keys and moving an app into a group keep its task, and the job", async () => {
  const before = await tasks();
  expect(before).toHaveLength(1);
  declare({ renamed: "app", ledger: "job" });
  await succeeded(plainUp());
  expect(await tasks()).toEqual(before);
  declare({ books: "group", audit: "job" });
  await succeeded(npm("up"));
  expect(await tasks()).toEqual(before);
  expect(await statusOf("chronos", "/v1/scheduler/job/audit")).toBe(200);
});

it("down lists block volumes and persistent volumes before it asks", async () => {
  const { output } = await inTerminal(`./drover down ${stack}`, "no\n");
  expect(output).toContain("block volume scratch (1 GB, declared)");
  expect(output).toContain('persistent volume "data" of app /books/ledger');
});

it("drover and pulumi refuse to delete a volume and a stateful app that are not named", async () => {
  const before = await tasks();
  declare({}, { withVolume: false });
  for (const update of [() => npm("up"), () => plainUp(), () => plainUp("--target", "**::scratch")]) {
    const { code, output } = await update();
    expect(output).toContain(bothNames.join(" "));
    expect(code).not.toBe(0);
  }
  expect(await tasks()).toEqual(before);
  expect(await blockVolumes()).toContain("scratch");
  expect(await statusOf("chronos", "/v1/scheduler/job/audit")).toBe(200);
});

it("up deletes them after a yes in a terminal, and leaves no permission in the file", async () => {
  const { output } = await succeeded(inTerminal(`./drover up ${stack}`, "yes\n"));
  expect(output).toMatch(/volume:scratch.*app:\/books\/ledger.*Delete this data\?/s);
  expect(await statusOf("marathon", "/v2/apps/books/ledger")).toBe(404);
  expect(await blockVolumes()).not.toContain("scratch");
  expect(readFileSync(configFile(stack), "utf8")).not.toContain("deleteData");
});
