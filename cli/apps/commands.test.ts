import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { ChronosClient } from "@drover/lib/chronos/client";
import fc from "fast-check";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { apps, pods } from "../../services/marathon/test/any-definition";
import { addDeploy } from "../commands/deploy";
import { addImport } from "../commands/import";
import { addJobs } from "../commands/jobs";
import { addLogs } from "../commands/logs";
import { addRemove } from "../commands/remove";
import { addRollback } from "../commands/rollback";
import { addSecrets } from "../commands/secrets";
import { addShow } from "../commands/show";
import { addVolumes } from "../commands/volumes";
import { jobsFinding } from "../status/services";
import { renderFindings } from "../terminal/format";
import { SimulatedCluster } from "../test/simulated-cluster";

let cluster: SimulatedCluster;

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("../cluster/cluster", () => {
  const open = (_: string, work: (api: unknown) => unknown) => work(cluster.api);
  return { withCluster: open, withClusterApi: open };
});
vi.mock("../login/saved-login", () => ({ savedLogin: () => undefined }));
vi.mock("../pulumi/stack", async () => {
  const { environmentOf } = await import("../../stacks/environment");
  return { stackEnvironment: (name: string) => environmentOf(name, { "drover:cloud": "docker" }) };
});
// Each poll advances the simulation instead of waiting.
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick() }));

/** Ends the tasks that are being killed, and lets a second pass. */
async function tick(): Promise<void> {
  const { mesos } = cluster.marathon;
  for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
  await cluster.marathon.advance(1);
}

beforeEach(async () => {
  cluster = await SimulatedCluster.start();
});

const web = { id: "web", cmd: "serve", cpus: 0.1, portDefinitions: [] };
const stopped = { ...web, instances: 0 };
const pod = {
  id: "pair",
  containers: [{ name: "web", resources: { cpus: 0.1 }, exec: { command: { shell: "serve" } } }],
  scaling: { kind: "fixed", instances: 0 },
};
const job = { name: "report", command: "exit 7", schedule: "R/2999-01-01T00:00:00Z/P1D", retries: 0 };

const deploy = (content: unknown, ...options: string[]) => cluster.run(addDeploy, cluster.file(content), ...options);
const ids = (): string[] => [...cluster.marathon.leader.state.root.specs.keys()].sort();
const shown = async (...args: string[]) => JSON.parse((await cluster.run(addShow, ...args)).stdout);

describe("deploy", () => {
  it("takes apps, groups, pods and jobs in any order, and waits for them", async () => {
    const group = { id: "shop", dependencies: ["/web"], apps: [stopped], groups: [{ id: "inner", pods: [pod] }] };
    const child = { name: "mail", command: "true", parents: ["report"] };
    const { code, stderr } = await deploy([child, group, web, job]);
    expect(stderr).toContain("web is up, 1 of 1 running");
    expect(code).toBe(0);
    expect(ids()).toEqual(["/shop/inner/pair", "/shop/web", "/web"]);
    expect((await shown("shop")).dependencies).toEqual(["/web"]);
    expect(cluster.chronos.job("mail").parents).toEqual(["report"]);
  });

  it("keeps the members that a group's file omits", async () => {
    await deploy({ id: "shop", apps: [stopped], groups: [{ id: "data", apps: [{ ...stopped, id: "db" }] }] });
    const { stderr } = await deploy({ id: "shop", apps: [], groups: [] });
    expect(ids()).toEqual(["/shop/data/db", "/shop/web"]);
    expect(stderr).toContain("shop/data/db is not in the group's file, and is kept");
  });

  it("does not advise removing what a root group's file omits, such as the cluster's registry", async () => {
    await deploy({ ...stopped, id: "docker" });
    const { stderr } = await deploy({ id: "/", apps: [stopped] });
    expect(stderr).toContain("The apps and pods that it omits are kept");
    expect(stderr).not.toContain("drover remove");
    expect(ids()).toEqual(["/docker", "/web"]);
  });

  it("shows the differences with --dry-run, and changes nothing", async () => {
    await deploy([{ ...stopped, env: { A: "1" } }, job]);
    const changed = [{ ...stopped, mem: 256 }, { ...job, retries: 1 }, pod];
    expect((await deploy(changed, "--dry-run")).stdout).toBe(
      'app web: update\n  - env.A: "1"\n  ~ mem: 128 -> 256\npod pair: create\njob report: update\n  ~ retries: 0 -> 1\n',
    );
    expect([ids(), (await shown("web")).mem, (await shown("report")).retries]).toEqual([["/web"], 128, 0]);
  });

  it("warns that a VIP with an IP address hides a real host", async () => {
    const { code, stderr } = await deploy({ ...stopped, portDefinitions: [{ labels: { VIP_0: "192.0.2.7:80" } }] });
    expect(stderr).toContain("labels.VIP_0: every task's connections to 192.0.2.7:80 go to this port");
    expect(code).toBe(0);
  });

  it("warns about unknown fields and DC/OS names, and fails on them with --strict", async () => {
    const app = { ...stopped, memory: 64, env: { DB: "db.marathon.autoip.dcos.thisdcos.directory:5432" } };
    expect(await deploy(app, "--strict")).toMatchObject({ code: 1, stderr: expect.stringContaining("mem?") });
    expect(ids()).toEqual([]);
    const { code, stderr } = await deploy(app);
    expect(stderr).toContain("warning: app.json:7: memory: unknown field, ignored. Did you mean mem?");
    expect(stderr).toContain("app.json:9: env.DB: db.marathon.autoip.dcos.thisdcos.directory does not resolve");
    expect(code).toBe(0);
  });

  it.each<[unknown, string]>([
    [{ ...stopped, role: "other" }, "app.json:7: role: got other, expected one of: [*]\nNothing was changed."],
    [[stopped, { id: "empty" }], "app.json:9: [1]: needs cmd, args or an image"],
    [[stopped, { ...job, schedule: "soon" }], "Cannot parse schedule 'soon'"],
    [[stopped, { name: "a", command: "true", parents: ["b"] }], "[1].parents: there is no job b"],
    [[stopped, { name: "a", command: "true", parents: ["a"] }], "cycle: a"],
    [
      Object.entries({ c: "a", a: "b", b: "a" }).map(([name, parent]) => ({
        name,
        command: "true",
        parents: [parent],
      })),
      "[1].parents: cycle: a, b",
    ],
    [[stopped, stopped], "web is defined here"],
    [[stopped, { ...stopped, id: "gpu", gpus: 1 }], "gpus: GPUs are not supported"],
  ])("rejects all of %j", async (content, message) => {
    expect(await deploy(content)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
    expect(ids()).toEqual([]);
  });

  it("takes port definitions in bridge mode, and an exported version", async () => {
    const container = { docker: { image: "web" }, portMappings: [{ containerPort: 80 }] };
    const bridged = { ...stopped, container, networks: [{ mode: "container/bridge" }], portDefinitions: [{ port: 0 }] };
    expect((await deploy({ ...bridged, version: "2020-02-02T00:00:00.000Z" }, "--strict")).code).toBe(0);
    expect(await shown("web")).toMatchObject({ container: { portMappings: [{ containerPort: 80 }] } });
  });

  it("validates with Marathon's default network", async () => {
    const info = await cluster.api.marathon.info();
    const marathon_config = { ...info.marathon_config, default_network_name: "blue" };
    const app = { ...stopped, container: { docker: { image: "web" } }, networks: [{ mode: "container" }] };
    expect((await deploy(app, "--dry-run")).code).toBe(1);
    vi.spyOn(cluster.api.marathon, "info").mockResolvedValue({ ...info, marathon_config });
    expect(await deploy(app, "--dry-run")).toEqual({ code: 0, stdout: "app web: create\n", stderr: "" });
  });

  it("suggests a rollback when a new version does not start", async () => {
    await deploy(web);
    const { code, stderr } = await deploy({ ...web, cpus: 1e6 }, "--timeout", "5");
    expect(stderr).toMatch(/no slave has 1000000 cpus free.\n.*drover rollback web$/);
    expect(code).toBe(1);
  });
});

describe("whatever GET returns deploys again with no change", { timeout: 120_000 }, () => {
  async function expectNoChange(response: unknown): Promise<void> {
    const stored = () => [
      cluster.marathon.leader.state.root.specs,
      cluster.chronos.registry.all().map(({ job }) => job),
    ];
    const before = stored();
    const { stdout, stderr } = await deploy(response, "--dry-run");
    expect(stdout).toMatch(/^(\S+ \S+: unchanged\n)+$/);
    expect(stderr).not.toMatch(/unknown field|has no value/);
    expect(await deploy(response)).toMatchObject({ code: 0 });
    expect(stored()).toEqual(before);
  }

  const check = <T>(arbitrary: fc.Arbitrary<T>, predicate: (value: T) => Promise<void>): Promise<void> =>
    fc.assert(fc.asyncProperty(arbitrary, predicate), { seed: 31, numRuns: 12 });

  it.each([
    ["an app", apps, "/v2/apps/shop/web/app", "/v2/apps", { instances: 0 }],
    ["a pod", pods, "/v2/pods/shop/web/pod", "/v2/pods/::status", { scaling: pod.scaling }],
  ])("%s", (_, arbitrary, path, list, fields) =>
    check<object>(arbitrary, async (definition) => {
      fc.pre((await cluster.marathon.call("PUT", `${path}?force=true`, { ...definition, ...fields })).status !== 422);
      for (const each of [path, list, "/v2/groups"]) await expectNoChange(await cluster.marathon.ok("GET", each));
      await cluster.marathon.ok("DELETE", "/v2/groups/shop?force=true");
      await cluster.marathon.settle();
    }),
  );

  const jobs = fc.record(
    {
      schedule: fc.constantFrom("R5/2999-01-31T02:30:00Z/P1M", "R//PT1H", "R/2020-1-5T00:00:00Z/P1D", "30 2 * * 1"),
      scheduleTimeZone: fc.constantFrom("", "Europe/Berlin"),
      fetch: fc.constantFrom([], [{ uri: "http://files.test/a", output_file: "b" }]),
      container: fc.constantFrom({ image: "web", network: "bridge", volumes: [{ containerPath: "/a", mode: "ro" }] }),
      environmentVariables: fc.array(fc.record({ name: fc.constant("A"), value: fc.string() }), { maxLength: 1 }),
      constraints: fc.constantFrom([["rack", "like", "a.*"]]),
      async: fc.boolean(),
    },
    { requiredKeys: ["schedule"] },
  );

  it("a job", () =>
    check(jobs, async (fields) => {
      const definition = { name: "a", command: "true", ...fields };
      await cluster.chronos.post(definition, { name: "b", command: "true", parents: ["a"] });
      await cluster.chronos.runDue();
      await expectNoChange(definition);
      for (const path of ["job/a", "jobs"])
        await expectNoChange(await cluster.api.request("chronos", `/v1/scheduler/${path}`));
      for (const name of ["b", "a"]) await cluster.chronos.actions.remove(name);
    }));
});

it("rollback skips scaling, keeps the number of instances, and takes a listed version", async () => {
  await deploy({ ...stopped, cmd: "one" });
  expect((await cluster.run(addRollback, "web")).stderr).toContain("web has no earlier configuration");
  await deploy({ ...stopped, cmd: "two" });
  await deploy({ ...web, cmd: "two" });
  expect((await cluster.run(addRollback, "web")).code).toBe(0);
  expect(await shown("web")).toMatchObject({ cmd: "one", instances: 1 });
  const rows = (await cluster.run(addShow, "web", "--versions")).stdout.trim().split("\n").slice(1);
  expect(rows.map((row) => row.replace(/^\S+ +/, ""))).toEqual(["cmd", "instances", "cmd", "(oldest stored version)"]);
  await cluster.run(addRollback, "web", rows[1]?.split(" ")[0] ?? "");
  expect((await shown("web")).cmd).toBe("two");
  expect((await cluster.run(addRollback, "web", "yesterday")).stderr).toContain("has no version yesterday");
});

it("remove takes an app before a job of the same name, and never a group", async () => {
  await deploy([stopped, { ...job, name: "web" }, job, { id: "shop", pods: [pod] }]);
  expect((await cluster.run(addRemove, "shop", "--yes")).stderr).toContain("shop is a group");
  expect((await cluster.run(addRemove, "reprot", "--yes")).stderr).toContain("did you mean report?");
  for (const words of [["web"], ["report", "--job"], ["shop/pair"]]) {
    expect((await cluster.run(addRemove, ...words, "--yes")).code).toBe(0);
  }
  expect(await cluster.run(addRemove, "web", "--yes")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("Add --job"),
  });
  expect([ids(), cluster.chronos.registry.all().map(({ job }) => job.name)]).toEqual([[], ["web"]]);
});

it("remove --yes names the volumes that it destroys and the jobs that it changes", async () => {
  const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }] };
  const children = ["mail", "purge"].map((name) => ({ name, command: "true", parents: ["report"] }));
  await deploy([{ ...stopped, id: "shop/db", role: "shop", container }, job, ...children]);
  expect((await cluster.run(addRemove, "shop/db", "--yes")).stderr).toContain("its persistent volumes: data\n");
  expect((await cluster.run(addRemove, "report", "--job", "--yes")).stderr).toContain("run after it: mail, purge.");
});

it("logs shows a crashed task while its replacement is silent, and alone with --previous", async () => {
  await deploy(web);
  const { mesos } = cluster.marathon;
  expect((await cluster.run(addLogs, "web")).stderr).toBe("web has written no output\n");
  for (const task of mesos.live) {
    cluster.sandboxes[`${task.id}/stderr`] = "no such table\n";
    mesos.update(task, "TASK_FAILED", { message: "Command exited with status 3" });
  }
  await cluster.marathon.advance(5);
  const crashed = {
    code: 0,
    stdout: expect.stringMatching(/^slave-000\/\w+ \| no such table\n$/),
    stderr: expect.stringMatching(/exited at .*: Command exited with status 3\n$/),
  };
  expect(await cluster.run(addLogs, "web")).toEqual(crashed);
  cluster.sandboxes[`${mesos.live[0]?.id}/stdout`] = "starting\n";
  expect(await cluster.run(addLogs, "web", "--previous")).toEqual(crashed);
});

it("a failed job shows its exit code in jobs, status and logs, and its output", async () => {
  await deploy(job);
  expect(await cluster.run(addLogs, "report")).toMatchObject({ code: 1, stderr: "report has not started yet\n" });
  const taskId = (await cluster.chronos.run("report")) ?? "";
  const message = "Command exited with status 7";
  await cluster.chronos.tracker.update({ task_id: { value: taskId }, state: "TASK_FAILED", message });
  cluster.sandboxes[`${taskId}/stderr`] = "disk is full\n";
  expect((await cluster.run(addJobs)).stdout).toContain(message);
  const finding = jobsFinding(
    await new ChronosClient((path) => cluster.api.request("chronos", path)).statuses(),
    Date.now(),
  );
  expect(finding.ok).toBe(true);
  expect(renderFindings([finding])).toBe(`  !   jobs  warning: report failed 0 s ago: ${message}\n`);
  const { stdout, stderr } = await cluster.run(addLogs, "report", "--follow");
  expect(stdout).toMatch(/^slave-000\/\d+:0 \| disk is full\n$/);
  expect(stderr).toContain(`failed: ${message}`);
});

it("secrets seals standard input, and lists where sealed values are used", async () => {
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from(["correct horse\n"]) as never);
  const sealed = (await cluster.run(addSecrets, "seal")).stdout.trim();
  stdin.mockRestore();
  expect(sealed).toBe((await cluster.marathon.ok("POST", "/v2/secrets", { value: "correct horse" })).source);
  await deploy({ ...stopped, env: { TOKEN: sealed, COLOUR: "blue" } });
  expect((await cluster.run(addSecrets)).stdout).toBe("KIND  NAME  VARIABLE\napp   web   TOKEN\n");
});

it("volumes lists every kind, and releases only orphaned persistent volumes", async () => {
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }];
  await deploy({ ...web, id: "shop/db", role: "shop", container: { type: "MESOS", volumes } });
  const { stdout } = await cluster.run(addVolumes);
  expect(stdout).toMatch(/block +pgdata +2 GB +in use on slave-001\nsnapshot +monday +2 GB +of pgdata\n/);
  const id = /^persistent +(\S+) +- +in use on slave-000$/m.exec(stdout)?.[1] ?? "";
  expect((await cluster.run(addVolumes, "release", id, "--yes")).stderr).toContain("belongs to the app shop/db");
  await cluster.marathon.ok("PUT", "/v2/groups/shop?force=true", { apps: [] });
  await cluster.marathon.settle();
  expect((await cluster.run(addVolumes)).stdout).toContain("orphaned on slave-000");
  expect((await cluster.run(addVolumes, "release", id, "--yes")).code).toBe(0);
  expect((await cluster.run(addVolumes)).stdout).toContain("being destroyed");
});

describe("import", () => {
  const out = (): string => join(cluster.folder, "out");
  const files = (): string[] => readdirSync(out()).flatMap((name) => (name.endsWith(".json") ? join(out(), name) : []));

  it("writes a running Marathon's definitions, which deploy again with no change", async () => {
    await deploy({ id: "shop", enforceRole: true, apps: [stopped], pods: [pod] });
    const { code, stdout } = await cluster.run(addImport, `${cluster.marathon.url}/ui/#/apps`, "--out", out());
    expect(stdout).toBe(
      "group shop: ready (group_shop.json)\napp shop/web: ready (shop_web.json)\npod shop/pair: ready (pod_shop_pair.json)\n",
    );
    expect(code).toBe(0);
    expect((await cluster.run(addDeploy, "--dry-run", ...files())).stdout).toMatch(/^(.*: unchanged\n){3}$/);
    expect((await cluster.run(addImport, cluster.marathon.url, "--out", out())).stderr).toContain("is not empty");
  });

  it("reports skipped entries and the reader's warnings, each once", async () => {
    const entries = [
      '{"id": "web", "cmd": "a", "cmd": "b", "memory": 1}',
      '{"id": "nightly", "run": {"cmd": "a"}}',
      '{"a": 1}',
    ];
    const { code, stdout, stderr } = await cluster.run(
      addImport,
      cluster.file(`[${entries.join(",\n")}]`),
      "--out",
      out(),
    );
    expect(stderr).toContain("warning: app.json:1: cmd: given twice");
    expect(stderr).toContain("skipped: app.json:2: [1].run: Metronome jobs are not supported");
    expect(stderr).toContain("skipped: app.json:3: [2]: expected an app");
    expect(`${stdout}${stderr}`.match(/memory: unknown field/g)).toHaveLength(1);
    expect([code, files().length]).toEqual([1, 1]);
  });

  it("rewrites DC/OS apps, keeps VIPs, names replacements for other DC/OS names, and sets unsupported apps aside", async () => {
    const portMappings = [{ containerPort: 5432, servicePort: 10_101, labels: { VIP_0: "/shop/db:5432" } }];
    const networks = [{ mode: "container", name: "dcos" }];
    const source = cluster.file({
      apps: [
        { id: "/shop/db", instances: 0, networks, container: { docker: { image: "db" }, portMappings } },
        {
          ...{ ...stopped, role: "slave_public", acceptedResourceRoles: ["slave_public"] },
          env: {
            DB: "postgres://me@shopdb.marathon.l4lb.thisdcos.directory:5432/a",
            ALL: "db-shop.marathon.agentip.dcos.thisdcos.directory",
          },
        },
        { ...stopped, id: "/vault", secrets: { a: { source: "shop/password" } } },
        { ...stopped, id: "/../../Odd", mem: "much" },
      ],
    });
    const { code, stdout } = await cluster.run(addImport, source, "--out", out());
    for (const line of [
      "rewritten: networks: replaced the DC/OS overlay",
      "rewritten: labels.HAPROXY_GROUP: set to internal",
      "rewritten: acceptedResourceRoles: removed slave_public",
      "agentip.dcos.thisdcos.directory does not resolve. Use db.shop.marathon.mesos\n",
      "app vault: unsupported (unsupported/vault.json)\n  error: secrets.a.source: must be a sealed value",
      "app Odd: unsupported (unsupported/Odd.json)",
    ]) {
      expect(stdout).toContain(line);
    }
    expect(stdout).not.toMatch(/VIP_0|l4lb/);
    expect(code).toBe(1);
    expect(readFileSync(join(out(), "web.json"), "utf8")).not.toContain("slave_public");
    expect((await cluster.run(addDeploy, ...files())).code).toBe(0);
    expect(ids()).toEqual(["/shop/db", "/web"]);
  });
});
