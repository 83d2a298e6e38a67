import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { PassThrough } from "node:stream";
import { withoutState } from "@drover/lib/definitions/exported";
import type { Fields } from "@drover/lib/definitions/problem";
import { packageRoot } from "@drover/lib/roots";
import { seal as sealWith, unseal } from "@drover/lib/sealed-secret";
import { sealingKeyOf } from "@drover/lib/sealing-key";
import { SshConnection } from "@drover/lib/ssh/connection";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { imageFolders } from "../../components/apps/app-images";
import { blockVolumesOf } from "../../components/apps/app-settings";
import { declaredApps } from "../../components/apps/declared-apps";
import { newSalt } from "../../stacks/state-key";
import { addDeploy } from "../commands/deploy";
import { addInstall } from "../commands/install";
import { addRollback } from "../commands/rollback";
import { addSecrets } from "../commands/secrets";
import { addUninstall } from "../commands/uninstall";
import { pulumiContext } from "../config/decrypt";
import { readSetting } from "../config/edit";
import { localBackendUrl } from "../pulumi/backend";
import { exportState } from "../pulumi/deployment";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { keepKeysOfBackup, keepKeysOfProjectFiles, keepSealingKeys, keptSealingKeys } from "../secrets/sealing-keys";
import { SimulatedCluster } from "../test/simulated-cluster";
import { variablesOf } from "./secrets";
import { serviceFolders } from "./service";

let cluster: SimulatedCluster;
let pushed: string[];
let build: number;

const project = await vi.hoisted(async () => (await import("../test/temporary-project")).useTemporaryProject());
const { write } = project;

// The commands find the cluster through the project's real state. Mesos, its tasks and the clock are simulated.
vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("../../services/marathon/health/probe", () => ({
  probeHttp: async () => ({ status: 200, contentType: "text/plain", body: "" }),
  probeTcp: async () => {},
}));
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick() }));
vi.mock("node:crypto", async (original) => (await import("../test/fast-keys")).withFastKeys(await original()));
// A build needs a Docker engine.
vi.mock("../apps/push", () => ({
  async pushToRegistry(_: unknown, folder: string) {
    pushed.push(basename(folder));
    return imageOf(basename(folder));
  },
}));

/** Ends the tasks that are being killed, passes the health checks that Mesos runs, and lets a second pass. */
async function tick(): Promise<void> {
  const { mesos } = cluster.marathon;
  for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
  for (const task of mesos.inState("TASK_RUNNING"))
    if (task.info.health_check) mesos.update(task, "TASK_RUNNING", { healthy: true });
  await cluster.marathon.advance(1);
}

// The slave's scripts run here, where each block volume is a folder.
const volumesFolder = join(project.folder, "volumes");
project.mockCommand("sudo", 'exec "$@"');
project.mockCommand(
  "docker",
  `cd "$PROJECT/volumes"
case $1.$2 in
  volume.inspect) echo drover ;;
  volume.ls) ls ;;
  volume.rm) rm -rf -- "$3" ;;
  run.*) ls "$(echo "$*" | sed 's/.* -v \\([^:]*\\):.*/\\1/')" ;;
esac`,
);
vi.spyOn(SshConnection, "connect").mockResolvedValue({
  exec: async (command: string) => execFileSync("sh", ["-c", command], { encoding: "utf8" }),
  dial: (address: string, port: number) => cluster.api.link.dial(address, port),
  onClose() {},
  close() {},
} as unknown as SshConnection);

const volumes = (): string[] => readdirSync(volumesFolder);
const fillVolume = (name: string) => write(`volumes/${name}/data`, "");

/** Gives the next prompt its answer. */
function type(text: string, isTTY = false): void {
  const stdin = Object.assign(new PassThrough(), { isTTY });
  stdin.write(`${text}\n`);
  if (!isTTY) stdin.end();
  const spy = vi.spyOn(process, "stdin", "get").mockReturnValue(stdin as never);
  onTestFinished(() => spy.mockRestore());
}

const secretsKey = sealingKeyOf({ caKey: "first CA" });

/** The sealing key of a cluster that is gone. */
const oldKey = "0d".repeat(32);

const imageOf = (name: string) => `docker.marathon.mesos:5000/${name}@sha256:${String(build).repeat(64)}`;

const local = "config:\n  drover:cloud: docker # a comment\n  drover:slaves: '2'\n  drover:zones: [a, b, c]\n";
const useAzure = () => write("stacks/Pulumi.local.yaml", readFileSync("stacks/Pulumi.azure.yaml", "utf8"));

/** The project's own service `shop`: two replicas on block volumes, and a web app. */
function writeShop(install = "spread: db\nsecrets: { TOKEN: generate }\nconnect: At the counter\n", web = {}): void {
  const docker = { image: "docker.marathon.mesos:5000/shop" };
  const db = (id: string, name: string) => ({
    id,
    container: {
      type: "DOCKER",
      docker,
      volumes: [
        {
          containerPath: "/data",
          mode: "RW",
          external: { name, provider: "dvdi", options: { "dvdi/driver": "rexray" } },
        },
      ],
    },
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  });
  const apps = [
    db("db-1", "pgdata"),
    db("db-2", "shop_2"),
    { id: "web", container: { type: "DOCKER", docker }, ...web },
  ];
  write("apps/shop/group.json", { id: "shop", apps });
  write("apps/shop/Dockerfile", "FROM scratch");
  write("apps/shop/install.yaml", install);
}

/** The state of a running cluster, whose sealing key is derived from `caKey`. */
function writeState(caKey: string): void {
  const resources = [
    { urn: "stack", type: "pulumi:pulumi:Stack", outputs: cluster.outputs },
    { urn: "identity", type: "drover:index:Identity", outputs: { generations: [{ caKey }] } },
  ];
  const latest = { secrets_providers: { type: "passphrase", state: { salt: newSalt(pulumiContext()) } }, resources };
  write(".drover/bin/pulumi", "");
  write(".drover/backend/.pulumi/meta.yaml", "version: 1\n");
  write(".drover/backend/.pulumi/stacks/drover/local.json", { version: 3, checkpoint: { latest } });
}

async function startCluster(caKey: string): Promise<void> {
  cluster = await SimulatedCluster.start(sealingKeyOf({ caKey }));
  cluster.marathon.mesos.zones = { "agent-1": "a", "agent-2": "b" };
  cluster.listVolumes = () => volumes().map((name) => ({ name, sizeGb: 2 }));
  writeState(caKey);
}

beforeEach(async () => {
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "of this test");
  vi.stubEnv("PULUMI_BACKEND_URL", localBackendUrl);
  [pushed, build] = [[], 1];
  vi.stubEnv("DROVER_ENV", "local");
  for (const folder of [join(project.folder, "apps"), volumesFolder]) rmSync(folder, { recursive: true, force: true });
  mkdirSync(volumesFolder);
  write("stacks/Pulumi.local.yaml", local);
  writeShop();
  await startCluster("first CA");
});

const install = (...args: string[]) => cluster.run(addInstall, ...args, "-e", "local");
const uninstall = (...args: string[]) => cluster.run(addUninstall, ...args, "--yes", "-e", "local");
const ids = (): string[] => [...cluster.marathon.leader.state.root.specs.keys()].sort();
const app = async (id: string) => (await cluster.api.marathon.tryFindApp(id)) ?? expect.unreachable(`no app ${id}`);
const seal = async (value: string) =>
  (await cluster.api.marathon.call<{ source: string }>("POST", "/v2/secrets", { body: { value } })).source;

describe("install", () => {
  it("lists the package's services and the project's", async () => {
    const { stdout } = await install();
    expect(stdout).toMatch(/^kafka +Kafka, three brokers/m);
    expect(stdout).toMatch(/^shop$/m);
    expect(stdout).not.toMatch(/^docker/m);
  });

  const examples = [...serviceFolders().keys()].filter((name) => !["docker", "chronos"].includes(name));
  it.each(examples)("deploys the example %s with images from the registry only", async (name) => {
    expect(await install(name)).toMatchObject({ code: 0, stderr: expect.not.stringContaining("warning") });
    const jobs = await cluster.api.request<{ container: { image: string } }[]>("chronos", "/v1/scheduler/jobs");
    const apps = await cluster.api.marathon.apps();
    const images = [
      ...apps.map(({ container }) => container?.docker?.image),
      ...jobs.map((job) => job.container.image),
    ];
    expect(new Set(images)).toEqual(new Set(pushed.map(imageOf)));
    expect(images).not.toEqual([]);
  });

  it("generates a sealed secret, spreads replicas over the zones with slaves, and prints how to connect", async () => {
    expect(await install("shop")).toMatchObject({ code: 0, stdout: "At the counter\n" });
    const apps = await Promise.all(["shop/db-1", "shop/db-2", "shop/web"].map(app));
    expect(apps.map(({ constraints }) => constraints)).toEqual([[["@zone", "IS", "a"]], [["@zone", "IS", "b"]], []]);
    const [token = "", ...others] = new Set(apps.map(({ env }) => String(env.TOKEN)));
    expect(others).toEqual([]);
    expect(unseal(secretsKey, token)).toMatch(/^[\da-f]{48}$/);
  });

  it("rolls out a new image, and keeps secrets, settings, zones and instances", async () => {
    await install("shop", "--set", "mem=300", "--set", "db.mem=200", "--set", "web.MOTTO=a&b=$(c) d");
    await cluster.api.marathon.putApp("/shop/web", { instances: 3 }, { replace: false, force: true });
    const { env } = await app("shop/web");
    expect((await install("shop")).stderr).toContain("app shop/web: unchanged");
    write("stacks/Pulumi.local.yaml", local.replace("[a, b, c]", "[c, d]"));
    build = 2;
    expect(await install("shop")).toMatchObject({ code: 0 });
    const container = { docker: { image: imageOf("shop") } };
    expect(env.MOTTO).toBe("a&b=$(c) d");
    expect(await app("shop/web")).toMatchObject({ container, env, mem: 300, instances: 3 });
    expect(await app("shop/db-2")).toMatchObject({ container, mem: 200, constraints: [["@zone", "IS", "b"]] });
    await install("shop", "--set", "mem=", "--set", "db-2.zone=any");
    expect(await app("shop/db-2")).toMatchObject({ mem: 128, constraints: [] });
  });

  it("keeps a secret from --set although the definition has a placeholder", async () => {
    writeShop(undefined, { env: { TOKEN: "change-me" } });
    const TOKEN = await seal("mine");
    await install("shop", "--set", `TOKEN=${TOKEN}`);
    await install("shop");
    expect((await app("shop/web")).env).toEqual({ TOKEN });
  });

  it("neither replaces nor removes an unrelated app with the same id", async () => {
    await cluster.run(addDeploy, cluster.file({ id: "shop/web", cmd: "mine", instances: 0 }), "-e", "local");
    expect((await install("shop")).stderr).toContain("would replace shop/web");
    expect((await uninstall("shop")).stderr).toContain("shop is not installed");
    expect(await app("shop/web")).toMatchObject({ cmd: "mine" });
  });

  it("does not pin a running app with a volume when the cluster gains zones", async () => {
    write("stacks/Pulumi.local.yaml", local.replace("[a, b, c]", "[b]"));
    await install("shop");
    fillVolume("pgdata");
    write("stacks/Pulumi.local.yaml", local);
    expect(await install("shop")).toMatchObject({ code: 0 });
    expect((await app("shop/db-1")).constraints).toEqual([]);
  });

  it("keeps a volume that the app was switched to, until --set names another", async () => {
    const volumeOf = async (id: string) => blockVolumesOf({ ...(await app(id)) });
    await install("shop");
    const shown = JSON.stringify(withoutState("app", { ...(await app("shop/db-1")) }));
    const switched = await cluster.run(addDeploy, cluster.file(shown.replace('"pgdata"', '"pgback"')), "-e", "local");
    expect(switched.stderr).toContain("shop/db-1 switches from the volume pgdata to the volume pgback");
    expect((await install("shop", "--set", "mem=400")).stderr).toContain("shop/db-1 keeps its volume pgback");
    expect([await volumeOf("shop/db-1"), await volumeOf("shop/db-2")]).toEqual([["pgback"], ["shop_2"]]);
    expect((await install("shop", "--set", "db-1.volume=")).stderr).toContain(
      "from the volume pgback to the volume pgdata",
    );
    expect((await cluster.run(addRollback, "shop/db-1", "-e", "local")).stderr).toContain(
      "from the volume pgdata to the volume pgback",
    );
    await install("shop", "--declare");
    const declared = declaredApps(stackEnvironment("local")).groups[0]?.definition.apps as Fields[];
    expect(declared.flatMap(blockVolumesOf)).toEqual(["pgback", "shop_2"]);
  });

  it("generates a secret for a volume that exists and is empty, but not for another one with data", async () => {
    mkdirSync(join(volumesFolder, "pgdata"));
    fillVolume("pgback");
    expect((await install("shop", "--set", "db-1.volume=pgback")).stderr).toContain("the data in pgback may depend");
    expect(await install("shop")).toMatchObject({ code: 0, stderr: expect.stringContaining("generating TOKEN") });
  });

  it("sizes a new volume", async () => {
    await install("shop", "--set", "db-2.volumeGb=50");
    expect((await app("shop/db-2")).container?.volumes).toMatchObject([{ external: { name: "shop_2", size: 50 } }]);
  });

  it("installs what a service requires, and copies its secret", async () => {
    await install("chronos-jobs");
    const { PGPASSWORD } = variablesOf({ ...cluster.chronos.job("postgis-backup") });
    expect(PGPASSWORD).toMatch(/^sealed:/);
    expect((await app("postgis")).env.POSTGRES_PASSWORD).toBe(PGPASSWORD);
  });

  it("does not invent a password for an app that was deployed without one", async () => {
    await cluster.run(addDeploy, "apps/postgis/app.json", "-e", "local");
    type("yes", true);
    expect((await install("postgis")).stderr).toContain("postgis already runs without POSTGRES_PASSWORD");
    const source = await seal("x");
    type("yes", true);
    await install("postgis", "--set", `POSTGRES_PASSWORD=${source}`);
    expect((await app("postgis")).env).toEqual({ POSTGRES_PASSWORD: source });
  });

  it.each([
    ["shopp", "there is no service shopp, did you mean shop?"],
    ["docker", "It is the cluster's registry"],
    ["shop --set memory=1", "the setting memory is invalid: choose from cpus, mem"],
    ["shop --set mem=1GB", '"1GB" is not a number of MB'],
    ["shop --set d.mem=100", "the apps are db-1, db-2, web"],
    ["shop --set web.volumeGb=1", "there is no block volume"],
    ["shop --set volumeGb=9", "pgdata exists with 2 GB"],
    ["shop --set volume=other", "several apps have a volume"],
    ["shop --set db-1.volume=a,b", "it needs 1 comma-separated name"],
    ["shop --set TOKEN=plain", "drover secrets seal"],
    ["shop --set db.instances=2", "must be less than or equal to 1"],
  ])("rejects %s before it builds or changes anything", async (line, message) => {
    if (line.includes("volumeGb")) fillVolume("pgdata");
    expect(await install(...line.split(" "))).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
    expect([pushed, ids()]).toEqual([[], []]);
  });

  it.each([
    ["description: x\nsecret: {}", "install.yaml:2: secret: "],
    ["requires: [shop]", "services require each other: shop -> shop"],
    ["definitions: [other.json]", "other.json: there is no such file"],
  ])("rejects the install file %j", async (content, message) => {
    writeShop(content);
    expect(await install("shop")).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });
});

describe("uninstall", () => {
  it("removes the apps and their group, and keeps volumes until it is asked to delete them", async () => {
    await install("shop");
    for (const name of ["pgdata", "other"]) fillVolume(name);
    expect(await uninstall("shop")).toMatchObject({ code: 0, stderr: expect.stringContaining("Kept pgdata") });
    expect([ids(), volumes()]).toEqual([[], ["other", "pgdata"]]);
    expect(cluster.marathon.leader.state.root.groups.has("/shop")).toBe(false);
    await uninstall("shop", "--delete-data");
    expect(volumes()).toEqual(["other"]);
  });

  it("prints the secret and the settings, and install does not generate a secret for the kept data", async () => {
    await install("shop", "--set", "web.mem=300");
    fillVolume("pgdata");
    const { env } = await app("shop/web");
    const printed = [...(await uninstall("shop")).stderr.matchAll(/--set '?([^'\s]+)/g)];
    expect(keptSealingKeys("local")).toEqual([secretsKey]);
    const { stderr } = await install("shop");
    expect(stderr).toContain("may depend on an earlier TOKEN");
    expect(stderr).toContain("If its volume pgdata is in another");
    expect(ids()).toEqual([]);
    await install("shop", ...printed.flatMap(([, setting = ""]) => ["--set", setting]));
    expect(await app("shop/web")).toMatchObject({ env, mem: 300 });
  });

  it("prints a command that still works once the cluster has another key", async () => {
    await install("shop");
    fillVolume("pgdata");
    const token = unseal(secretsKey, String((await app("shop/web")).env.TOKEN));
    const printed = [...(await uninstall("shop")).stderr.matchAll(/--set '?([^'\s]+)/g)];
    const newKey = sealingKeyOf({ caKey: "second CA" });
    await startCluster("second CA");
    expect(await install("shop", ...printed.flatMap(([, each = ""]) => ["--set", each]))).toMatchObject({ code: 0 });
    expect(unseal(newKey, String((await app("shop/web")).env.TOKEN))).toBe(token);
  });

  it("keeps other apps in the group", async () => {
    await install("shop");
    await cluster.run(addDeploy, cluster.file({ id: "shop/mine", cmd: "serve", instances: 0 }), "-e", "local");
    await uninstall("shop");
    expect(ids()).toEqual(["/shop/mine"]);
  });

  it("removes nothing if that would destroy a persistent volume unasked, or a declared volume", async () => {
    const state = [{ containerPath: "state", mode: "RW", persistent: { size: 10 } }];
    writeShop("", { cmd: "serve", role: "shop", instances: 0, container: { type: "MESOS", volumes: state } });
    expect(await install("shop")).toMatchObject({ code: 0 });
    expect((await uninstall("shop")).stderr).toContain("removing shop/web destroys its persistent volumes");
    fillVolume("pgdata");
    write("stacks/Pulumi.local.yaml", `${local}  drover:blockVolumes: { pgdata: { sizeGb: 2 } }\n`);
    expect((await uninstall("shop", "--delete-data")).stderr).toContain("pgdata is declared in drover:blockVolumes");
    expect([ids().length, volumes()]).toEqual([3, ["pgdata"]]);
  });
});

describe("declared services", () => {
  it("--declare writes the entry with its settings and zones, and leaves the service to `up`", async () => {
    expect(await install("kafka", "--declare", "--set", "mem=700")).toMatchObject({ code: 0 });
    await install("kafka", "--declare", "--set", "broker-3.cpus=2");
    expect(declaredApps(stackEnvironment("local")).groups[0]?.definition.apps).toMatchObject([
      { mem: 700, cpus: 0.3, constraints: [["@zone", "IS", "a"]] },
      { mem: 700, cpus: 0.3, constraints: [["@zone", "IS", "b"]] },
      { mem: 700, cpus: 2, constraints: [["@zone", "IS", "a"]] },
    ]);
    expect(readFileSync(configFile("local"), "utf8")).toContain(local);
    for (const run of [install, uninstall])
      expect((await run("kafka")).stderr).toContain("declared in drover:apps.kafka");
    expect([pushed, ids()]).toEqual([[], []]);
  });

  it("--declare copies a running service's secret, settings, zones and instances", async () => {
    await install("shop", "--set", "mem=300", "--set", "cpus=0.2", "--set", "db-1.zone=b", "--set", "web.instances=3");
    const { env } = await app("shop/web");
    expect(await install("shop", "--declare", "--set", "cpus=0.5")).toMatchObject({ code: 0 });
    const { settings, variables } = stackEnvironment("local").apps.shop ?? {};
    expect(variables).toEqual({});
    expect(readSetting("local", ["apps", "shop", "secrets", "TOKEN"])).toBe(unseal(secretsKey, String(env.TOKEN)));
    expect(settings).not.toHaveProperty(["web.cpus"]);
    expect(declaredApps(stackEnvironment("local")).groups[0]?.definition.apps).toMatchObject([
      { mem: 300, cpus: 0.5, constraints: [["@zone", "IS", "b"]] },
      { mem: 300 },
      { mem: 300, instances: 3 },
    ]);
  });

  it("--declare generates a secret once, and gives it to the jobs that need it", async () => {
    const secret = (app: string, name: string) => readSetting("local", ["apps", app, "secrets", name]);
    await install("chronos-jobs", "--declare");
    const password = secret("postgis", "POSTGRES_PASSWORD");
    expect(password).toMatch(/^[\da-f]{48}$/);
    expect(secret("postgis-backup", "PGPASSWORD")).toBe(password);
    const text = readFileSync(configFile("local"), "utf8");
    expect(text).not.toContain(password);
    await install("chronos-jobs", "--declare");
    expect(readFileSync(configFile("local"), "utf8")).toBe(text);
  });

  it("--declare turns an entry's sealed value into a Pulumi secret, once its key is known", async () => {
    const entry = { definition: "apps/shop/group.json", variables: { TOKEN: sealWith(oldKey, "mine") } };
    write("stacks/Pulumi.local.yaml", `${local}  drover:apps:\n    shop: ${JSON.stringify(entry)}\n`);
    expect((await install("shop", "--declare")).stderr).toContain("TOKEN is sealed with a key that neither");
    await keepSealingKeys("local", oldKey);
    expect(await install("shop", "--declare")).toMatchObject({ code: 0 });
    expect(readSetting("local", ["apps", "shop"])).toEqual({
      definition: entry.definition,
      secrets: { TOKEN: "mine" },
    });
  });

  it("--declare does not generate a secret for data that exists", async () => {
    fillVolume("pgdata");
    expect((await install("shop", "--declare")).stderr).toContain("may depend on an earlier TOKEN");
    expect(readFileSync(configFile("local"), "utf8")).toBe(local);
  });

  it("--declare leaves the file unchanged if the result is invalid", async () => {
    expect(await install("kafka", "--declare", "--set", "instances=2")).toMatchObject({ code: 1 });
    writeShop("requires: [kafka]");
    expect(await install("shop", "--declare", "--set", "instances=2")).toMatchObject({ code: 1 });
    expect(readFileSync(configFile("local"), "utf8")).toBe(local);
  });

  it("an example that is preloaded on Docker comes from the registry on a cloud", async () => {
    await install("demo-nginx", "--declare");
    expect(imageFolders(declaredApps(stackEnvironment("local")))).toEqual([]);
    useAzure();
    await install("demo-nginx", "--declare");
    expect(imageFolders(declaredApps(stackEnvironment("local")))).toEqual(["demo-nginx"]);
  });
});

describe("sealed values", () => {
  it("deploy and install accept those of an earlier cluster, once the file has its key", async () => {
    const [TOKEN, current] = [sealWith(oldKey, "mine"), await seal("mine")];
    const environmentVariables = [{ name: "TOKEN", value: TOKEN }];
    const files = [
      cluster.file({ id: "web", cmd: "serve", instances: 0, env: { TOKEN }, labels: { TOKEN } }),
      cluster.file(
        { name: "job", command: "run", schedule: "R/2999-01-01T00:00:00Z/P1D", environmentVariables },
        "job.json",
      ),
    ];
    expect(await cluster.run(addDeploy, ...files, "-e", "local")).toMatchObject({ code: 1 });
    await keepSealingKeys("local", oldKey);
    expect(readFileSync(configFile("local"), "utf8")).not.toContain(oldKey);
    expect(await cluster.run(addDeploy, ...files, "-e", "local")).toMatchObject({ code: 0 });
    expect(await app("web")).toMatchObject({ env: { TOKEN: current }, labels: { TOKEN } });
    expect(variablesOf({ ...cluster.chronos.job("job") })).toEqual({ TOKEN: current });
    expect((await cluster.run(addDeploy, ...files, "-e", "local")).stderr).toContain("app web: unchanged");
    await install("shop", "--set", `TOKEN=${TOKEN}`);
    expect((await app("shop/web")).env).toEqual({ TOKEN: current });
  });

  it("a restore saves the keys of the environment's own backup, but not those of another environment", async () => {
    const backupOf = (environment: string) => ({ manifest: { environment }, secretsKey: `${secretsKey},${oldKey}` });
    await keepKeysOfBackup("local", backupOf("prod"), secretsKey);
    expect(readFileSync(configFile("local"), "utf8")).toBe(local);
    await keepKeysOfBackup("local", backupOf("local"), secretsKey);
    expect(keptSealingKeys("local")).toEqual([oldKey]);
  });

  it("secrets seal saves the cluster's key once", async () => {
    const run = () => {
      type("typed");
      return cluster.run(addSecrets, "seal", "-e", "local");
    };
    expect(await run()).toMatchObject({
      stdout: `${await seal("typed")}\n`,
      stderr: expect.stringContaining("Commit"),
    });
    expect([keptSealingKeys("local"), (await run()).stderr]).toEqual([[secretsKey], ""]);
  });

  it("the key of a cluster that is destroyed is saved only if a file of the project needs it", async () => {
    write("apps/other.json", { env: { A: sealWith(oldKey, "a") } });
    await keepKeysOfProjectFiles("local", await exportState("local"));
    expect(readFileSync(configFile("local"), "utf8")).toBe(local);
    write("apps/mine.json", { env: { A: await seal("a") } });
    await keepKeysOfProjectFiles("local", await exportState("local"));
    expect(keptSealingKeys("local")).toEqual([secretsKey]);
  });
});

it("deploy suggests install for an image that only the machines on Docker have", async () => {
  const deploy = () => cluster.run(addDeploy, join(packageRoot, "apps/postgis/app.json"), "--dry-run", "-e", "local");
  expect((await deploy()).stderr).toBe("");
  useAzure();
  expect(await deploy()).toMatchObject({ code: 0, stderr: expect.stringContaining("drover install postgis -e local") });
});
