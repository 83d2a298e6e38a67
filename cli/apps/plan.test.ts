import { beforeEach, describe, expect, it, vi } from "vitest";
import { addDeploy } from "../commands/deploy";
import { addImport } from "../commands/import";
import { SimulatedCluster } from "../test/simulated-cluster";

let cluster: SimulatedCluster;

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("../cluster/cluster", () => {
  const open = (_: string, work: (api: unknown) => unknown) => work(cluster.api);
  return { withCluster: open, withClusterApi: open };
});
vi.mock("../login/saved-login", () => ({ savedLogin: () => undefined }));
vi.mock("../pulumi/stack", () => ({ stackEnvironment: () => ({ chronos: {} }) }));
vi.mock("node:timers/promises", () => ({ setTimeout: () => cluster.marathon.advance(1) }));

const slaves = ["a", "b"].map((zone, index) => ({
  hostname: `10.0.0.2${index}`,
  resources: { cpus: 2, mem: 1024 * (index + 1), disk: 5000, ports: "[80-80, 31000-32000]" },
  attributes: { zone, rack: 1 },
}));
const confinement = { confine_tasks: true, unconfined: ["/trusted"], volume_users: [] };

beforeEach(async () => {
  cluster = await SimulatedCluster.start();
  const { api } = cluster;
  const [request, call] = [api.request.bind(api), api.marathon.call.bind(api.marathon)];
  const answers: Record<string, object> = { "/state-summary": { slaves }, "/config": confinement };
  vi.spyOn(api, "request").mockImplementation(async (...args) => answers[args[1]] ?? request(...args));
  vi.spyOn(api.marathon, "call").mockImplementation(async (...args) => answers[args[1]] ?? call(...args));
});

const web = { id: "web", cmd: "serve", cpus: 0.1 };
const stopped = { ...web, instances: 0 };
const job = { name: "report", command: "report", schedule: "@daily" };
const container = { name: "c", resources: { mem: 1020 }, image: { kind: "DOCKER", id: "web" } };
const pod = { id: "pair", containers: [container] };
const persistent = (size: number) => ({ type: "MESOS", volumes: [{ containerPath: "data", persistent: { size } }] });
const inImage = (docker: object, volumes: object[] = []) => ({
  container: { docker: { image: "web", ...docker }, volumes },
});

const deploy = (content: unknown, ...flags: string[]) => cluster.run(addDeploy, cluster.file(content), ...flags);

describe("a warning", () => {
  it.each<[object, string]>([
    [{ ...web, mem: 4096 }, "app.json:5: mem: needs 4096 MB of memory, but no slave offers more than 2048"],
    [{ ...web, mem: 2048, constraints: [["@zone", "IS", "a"]] }, "no slave offers more than 1024"],
    [{ ...web, id: "db/a", role: "db", container: persistent(6000) }, "container.volumes: needs 6000 MB of disk"],
    [{ ...web, constraints: [["zoen", "UNIQUE"]] }, "no slave has the attribute zoen. They have hostname, rack, zone"],
    [
      { ...web, constraints: [["zone", "LIKE", "c|d"]] },
      "constraints[0]: no slave matches. Their values of zone are a, b",
    ],
    [{ ...web, instances: 3, constraints: [["hostname", "UNIQUE"]] }, "lets only 2 of 3 instances run"],
    [{ ...web, ports: [443], requirePorts: true }, "no slave offers host port 443"],
    [{ ...web, ports: [80], requirePorts: true, instances: 3 }, "only 2 of 3 instances can run"],
    [
      [
        { ...web, dependencies: ["dbs"] },
        { ...web, id: "db" },
      ],
      "/dbs does not exist, and is ignored. Did you mean /db?",
    ],
    [["a", "b"].map((id) => ({ ...web, id, ports: [10080] })), "/b has service port 10080/tcp too"],
    [{ ...web, user: "www" }, "user: is ignored: without an image or an entry in drover:unconfined"],
    [{ ...pod, containers: [container, { ...container, name: "d" }] }, "containers: needs 2072 MB of memory"],
    [{ ...job, cpus: 4 }, "cpus: needs 4 CPUs"],
    [{ ...job, constraints: [["rack", "EQUALS", "2"]] }, "constraints[0]: no slave matches"],
    [
      { ...web, ...inImage({ portMappings: [{ containerPort: 80 }] }) },
      "portMappings: is ignored on the host's network",
    ],
  ])("for %j is printed, and stops a strict deployment", async (definition, warning) => {
    expect(await deploy(definition, "--dry-run")).toMatchObject({ code: 0, stderr: expect.stringContaining(warning) });
    const { code, stderr } = await deploy(definition, "--strict", "--timeout", "1");
    expect([code, stderr]).toEqual([1, expect.stringContaining(warning)]);
    expect(stderr).toContain("Nothing was changed, because of --strict.");
    expect(await cluster.api.marathon.apps()).toEqual([]);
  });

  it("is not printed for what fits", async () => {
    const constraints = [
      ["hostname", "UNIQUE"],
      ["rack", "IS", "1"],
      ["gpu", "UNLIKE", "yes"],
    ];
    const fitting = { ...web, mem: 2048, instances: 2, ports: [80], requirePorts: true, constraints };
    const all = [{ ...fitting, dependencies: ["/pair"] }, { ...web, id: "trusted", user: "www" }, pod, job];
    expect(await deploy(all, "--dry-run", "--strict")).toMatchObject({ code: 0, stderr: "" });
  });

  it("is in the report of an import", async () => {
    const source = cluster.file({ ...web, uris: ["file:///etc/.dockercfg"] });
    const { stdout } = await cluster.run(addImport, source, "--out", `${cluster.folder}/out`);
    expect(stdout).toContain("warning: uris[0]: Docker no longer reads .dockercfg");
  });
});

describe("an error", () => {
  it.each<[object, string]>([
    [{ ...web, gpus: 1 }, "app.json:5: gpus: GPUs are not supported"],
    [{ ...pod, containers: [{ ...container, resources: { gpus: 1 } }] }, "containers: GPUs are not supported"],
    [
      { ...web, container: persistent(1) },
      "role: an app with a persistent volume needs a role. Put it in a top-level group",
    ],
    [{ ...pod, id: "My_Pod" }, "id: may contain only lower-case letters"],
    [{ ...web, ...inImage({ pullConfig: { secret: "a" } }) }, "pullConfig: is not supported. Set the login in drover:"],
    [{ ...web, args: ["a"] }, "needs cmd, args or an image, and cannot have both"],
    [{ ...web, readinessChecks: [{}] }, "no port is named http-api"],
    [
      { ...web, ...inImage({}, [{ containerPath: "/a", external: { name: "web", provider: "dvdi" } }]) },
      "external.options.dvdi/driver: is required",
    ],
    [
      [
        { ...web, dependencies: ["db"] },
        { ...web, id: "db", dependencies: ["web"] },
      ],
      "cyclic dependencies",
    ],
    [[web, { ...web, id: "web/api" }], "/web is both"],
  ])("for %j speaks of the file, in a dry run too", async (definition, error) => {
    for (const flags of [["--dry-run"], []]) {
      const { code, stderr } = await deploy(definition, ...flags);
      expect([code, stderr]).toEqual([1, expect.stringContaining(error)]);
      expect(stderr).not.toMatch(/--\w+_|regular expression|AppDefinition|containerizer/);
    }
  });

  it.each([
    { ...web, ...inImage({ privileged: true }) },
    { ...pod, containers: [{ ...container, artifacts: [{ uri: "/etc/hosts" }] }] },
    { ...job, uris: ["/etc/hosts"] },
  ])("for host access is found by a dry run of %j", async (definition) => {
    const { code, stderr } = await deploy(definition, "--dry-run");
    expect([code, stderr]).toEqual([1, expect.stringContaining("requires an entry in drover:unconfined")]);
  });
});

it("accepts upstream's spellings, and returns its defaults", async () => {
  const healthChecks = [{ protocol: "COMMAND", command: { value: "true" } }];
  expect(await deploy({ ...stopped, unreachableStrategy: "enabled", healthChecks }, "--strict")).toMatchObject({
    code: 0,
  });
  expect(await cluster.api.marathon.apps()).toMatchObject([
    {
      unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
      healthChecks: [{ ipProtocol: "IPv4" }],
    },
  ]);
});
