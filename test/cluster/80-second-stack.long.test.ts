import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { exec } from "../../cli/host/exec";
import { backendDir, binDir, pulumiHome, root, stateDir } from "../../cli/host/paths";
import { configFile, outputs, stackExists } from "../../cli/pulumi/stack";
import { updateLog } from "../../cli/pulumi/update";
import { keyFile, knownHosts } from "../../components/machines/ssh-options";
import { npm, pulumi, RunningCommand, succeeded } from "./support/cli";
import { type ContainerStart, dockerObjectsOf, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { useCopyOf } from "./support/environment-copy";
import { Load } from "./support/load";
import { demoNginxFile, LocalCluster } from "./support/local";
import { PublicEndpoint } from "./support/public-endpoint";
import { ensure, until } from "./support/until";
import { updated } from "./support/update";

// While the test cluster serves requests, a copy of `ci` is created, interrupted three times, backed up, destroyed,
// and restored into a new cluster.

const ci = useCopyOf("ci");

let cluster: LocalCluster;
let local: Record<string, ContainerStart>;
let load: Load;
let config: string;

beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
  await succeeded(npm("down", [ci, "--yes"]));
  config = readFileSync(configFile(ci), "utf8");
  local = await runningContainers(stack);
  load = new Load(cluster.frontDoor, "demo-nginx", 1800);
});
afterAll(() => rmSync(saved, { recursive: true }));

/** The folder of the backup. */
const saved = mkdtempSync(join(tmpdir(), "drover-saved-"));
const app = {
  ...(JSON.parse(readFileSync(demoNginxFile, "utf8")) as object),
  ...{ id: "kept", instances: 1 },
  cmd: 'test "$TOKEN" = kept-secret && exec nginx -g "daemon off;"',
};
const job = { name: "kept", command: "true", schedule: "R/2035-01-01T00:00:00Z/P1D", cpus: 0.1, mem: 32, disk: 1 };

/** Ids of the apps and names of the jobs in `ci`. The app's task must be healthy. */
async function runs(endpoint: PublicEndpoint) {
  const { apps } = await endpoint.marathon<{ apps: { id: string; tasksHealthy: number }[] }>("/v2/apps");
  const { status, body } = await endpoint.request("chronos", "/v1/scheduler/jobs", { password: true });
  ensure(status === 200 && apps.every(({ tasksHealthy }) => tasksHealthy === 1), { apps, status });
  return { apps: apps.map(({ id }) => id), jobs: (JSON.parse(body) as { name: string }[]).map(({ name }) => name) };
}

/** Processes that Pulumi starts for this checkout: language hosts, plugins and programs. */
async function pulumiProcesses(): Promise<string[]> {
  const lines = (await exec("ps", ["-eww", "-o", "pid,args"], { timeoutMs: 10_000 })).split("\n");
  const started = [`${binDir}/`, `${pulumiHome}/`, `-root=${root} `, `--pwd ${root} `];
  return lines.filter((line) => started.some((words) => line.includes(words)));
}

it.each([
  ["the first machine is being created", /docker:index:Container ops100 creating/],
  ["the first core service is being created", /docker:index:Container zookeeper-ops100 creating/],
  ["it waits for readiness", /drover:index:ClusterReady ready (creating|updating)/],
])("killing `up` while %s leaves no plugin running", async (_when, moment) => {
  const log = updateLog(ci);
  rmSync(log, { force: true });
  const up = new RunningCommand("npm", ["run", "--silent", "up", "--", ci]);
  await until(String(moment), 180, async () => moment.test(readFileSync(log, "utf8")) || undefined);
  up.kill();
  await up.ended;
  await until("the end of what the killed update had started", 60, async () => {
    // The language host polls its CLI only every 5 minutes; the next command stops it sooner.
    const left = (await pulumiProcesses()).filter((line) => !line.includes("pulumi-language-nodejs"));
    ensure(left.length === 0, left.join("\n"));
    return true;
  });
});

it("the next `up` reports the interruption and finishes without duplicates", async () => {
  const { output } = await updated("npm run up -- ci after three kills", npm("up", [ci]), updateLog(ci));
  expect(output).toMatch(/ci: removed the lock of an update that was killed \(process \d+, /);
  expect(output).toContain(`Cluster ${ci}: load balancer answers`);
  expect(Object.keys(await runningContainers(ci))).toEqual(["front-door", "ops100", "slave-000"]);
  const second = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", ci]));
  expect(await pulumiProcesses()).toEqual([]);
  expect(second.output).toMatch(/Resources:\s+\d+ unchanged\s/);
});

it("another checkout can neither create a second `ci` nor destroy this one", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-clone-"));
  const ours = readFileSync(configFile(ci), "utf8");
  // A different state directory simulates another checkout.
  const env = {
    DROVER_STATE_DIR: folder,
    PULUMI_BACKEND_URL: `file://${folder}/backend?metadata=skip`,
    PULUMI_CONFIG_PASSPHRASE_FILE: join(folder, "passphrase"),
  };
  const before = await runningContainers(ci);
  try {
    const up = await npm("up", [ci], { env });
    expect(up.output).toContain(
      `another ${ci} is on this host, created by the project whose state is in ${stateDir}: `,
    );
    expect(up.code).toBe(1);
    await succeeded(npm("down", [ci, "--yes"], { env }));
    expect(await runningContainers(ci)).toEqual(before);
  } finally {
    writeFileSync(configFile(ci), ours);
    rmSync(folder, { recursive: true });
  }
});

it("`backup` saves the app and the job, and rejects a non-empty folder", async () => {
  const endpoint = new PublicEndpoint(await outputs(ci));
  const secret = { method: "POST", body: { value: "kept-secret" } };
  const { source } = await endpoint.marathon<{ source: string }>("/v2/secrets", secret);
  await endpoint.marathon("/v2/apps", { method: "POST", body: { ...app, env: { TOKEN: source } } });
  const posted = await endpoint.request("chronos", "/v1/scheduler/iso8601", {
    method: "POST",
    body: job,
    password: true,
  });
  expect(posted.status, posted.body).toBe(204);
  expect(await until("the app and the job", 90, () => runs(endpoint))).toEqual({ apps: ["/kept"], jobs: ["kept"] });
  await succeeded(npm("backup", [saved, ci]));
  const again = await npm("backup", [saved, ci]);
  expect(again.code).toBe(1);
  expect(again.output).toContain(`${saved} is not empty`);
});

it("`down` leaves only the cache and the checkout's state directory", async () => {
  const { seconds } = await succeeded(npm("down", [ci, "--yes"]));
  console.log(`npm run down -- ci: ${seconds.toFixed(1)} s`);
  expect(await dockerObjectsOf(ci)).toEqual([]);
  expect(await stackExists(ci)).toBe(false);
  for (const file of [keyFile(ci), knownHosts(ci)]) expect(existsSync(join(root, file)), file).toBe(false);
  const locks = join(backendDir, ".pulumi", "locks", "organization", "drover", ci);
  expect(existsSync(locks) ? readdirSync(locks) : []).toEqual([]);
  // Pulumi keeps a removed stack's last state as a backup, and its history.
  const states = readdirSync(join(backendDir, ".pulumi", "stacks", "drover"));
  expect(states.filter((name) => name.startsWith(`${ci}.`) && !/\.json\.bak(\.attrs)?$/.test(name))).toEqual([]);
  expect(readFileSync(configFile(ci), "utf8")).toBe(config);
});

it("a new `ci` restores the app and the job, and rejects an incomplete backup", async () => {
  await succeeded(npm("up", [ci]));
  const endpoint = new PublicEndpoint(await outputs(ci));
  const nothing = { apps: [], jobs: [] };
  expect(await until("Marathon and Chronos", 60, () => runs(endpoint))).toEqual(nothing);

  const half = mkdtempSync(join(tmpdir(), "drover-half-"));
  for (const name of readdirSync(saved).filter((name) => name !== "manifest.json")) {
    copyFileSync(join(saved, name), join(half, name));
  }
  const refused = await npm("restore", [half, ci, "--yes"]);
  expect(refused.code).toBe(1);
  expect(refused.output).toContain("is not a complete backup: it has no manifest.json, which is written last");
  rmSync(half, { recursive: true });
  expect(await runs(endpoint)).toEqual(nothing);

  await succeeded(npm("restore", [saved, ci, "--yes"]));
  expect(await until("the app and the job", 90, () => runs(endpoint))).toEqual({ apps: ["/kept"], jobs: ["kept"] });
});

it("the first cluster kept its machines and served every request", async () => {
  await load.stop();
  console.log(`demo-nginx: ${load.requests} requests, ${load.failures.length} failed, slowest ${load.slowestMs} ms`);
  expect(await runningContainers(stack)).toEqual(local);
  expect(load.failures).toEqual([]);
  expect(load.requests).toBeGreaterThan(0);
});
