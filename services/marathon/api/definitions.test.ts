import type { Json } from "@drover/lib/framework/test/call-json";
import type { TaskInfo } from "@drover/lib/mesos/types";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";
import type { SimulatedTask } from "../test/simulated-mesos";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
});
afterEach(() => marathon.close());

const docker = { image: "web" };
const bridge = [{ mode: "container/bridge" }];
const overlay = [{ mode: "container", name: "blue" }];
const external = (name: string, options: object = {}): object => ({
  containerPath: `/${name}`,
  external: { name, provider: "dvdi", options: { "dvdi/driver": name, ...options } },
});
const podWith = (container: object, more: object = {}): object => ({
  id: "/pod",
  containers: [{ name: "web", resources: { cpus: 1, mem: 64 }, exec: { command: { shell: "serve" } }, ...container }],
  ...more,
});

const create = (fields: object): Promise<Json> =>
  marathon.ok("POST", "/v2/apps", { id: "/app", cmd: "serve", ...fields });

async function launch(fields: object): Promise<SimulatedTask> {
  await create(fields);
  await marathon.advance(3);
  return marathon.mesos.live[0] as SimulatedTask;
}

function portVariablesOf({ command }: TaskInfo): object {
  const variables = (command?.environment?.variables ?? []).filter(({ name }) => name.startsWith("PORT"));
  return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
}

it.each<[string, object[], object[], object]>([
  [
    "host ports in bridge mode",
    bridge,
    [{ containerPort: 80, hostPort: 31000, name: "web-ui" }, { hostPort: 31001 }],
    {
      ...{ PORT: "31000", PORTS: "31000,31001", PORT0: "31000", PORT1: "31001", PORT_80: "31000" },
      ...{ PORT_31001: "31001", PORT_WEB_UI: "31000", "PORT_WEB-UI": "31000" },
    },
  ],
  [
    "container ports where there is no host port",
    overlay,
    [{ containerPort: 80 }, { containerPort: 81, hostPort: 31000 }],
    { PORT: "31000", PORTS: "31000", PORT0: "80", PORT1: "31000", PORT_80: "80", PORT_81: "31000" },
  ],
  [
    "an unused number where there is neither",
    overlay,
    [{}, { containerPort: 20000 }],
    { PORT: "20002", PORTS: "20002,20000", PORT0: "20002", PORT1: "20000", PORT_20002: "20002", PORT_20000: "20000" },
  ],
])("the port variables are %s", async (_, networks, portMappings, expected) => {
  const { info } = await launch({ networks, container: { docker, portMappings } });
  expect(portVariablesOf(info)).toEqual(expected);
});

it.each<[string, object, object]>([
  [
    "enum values in any letter case",
    {
      container: { type: "docker", docker: { ...docker, network: "bridge", portMappings: [{ protocol: "UDP" }] } },
      healthChecks: [{ protocol: "mesos_http", ipProtocol: "ipv4" }],
      killSelection: "oldest_first",
      unreachableStrategy: "DISABLED",
    },
    {
      container: { type: "DOCKER", portMappings: [{ protocol: "udp" }] },
      networks: bridge,
      healthChecks: [{ protocol: "MESOS_HTTP", ipProtocol: "IPv4" }],
      killSelection: "OLDEST_FIRST",
      unreachableStrategy: "disabled",
    },
  ],
  [
    "port definitions in bridge mode, which add mappings",
    { networks: bridge, container: { docker, portMappings: [{ containerPort: 80 }] }, ports: [10500, 10501] },
    { container: { portMappings: [{ containerPort: 80 }, { containerPort: 0, hostPort: 0 }] } },
  ],
  [
    "port mappings in host mode, which are dropped",
    { container: { docker: { ...docker, network: "HOST", portMappings: [{ containerPort: 80 }] } } },
    { container: expect.not.objectContaining({ portMappings: expect.anything() }), portDefinitions: [{}] },
  ],
  [
    "empty docker.portMappings together with container.portMappings",
    { networks: bridge, container: { docker: { ...docker, portMappings: [] }, portMappings: [{ containerPort: 80 }] } },
    { container: { portMappings: [{ containerPort: 80 }] } },
  ],
  ["empty uris together with fetch", { uris: [], fetch: [{ uri: "http://a/b" }] }, { fetch: [{ uri: "http://a/b" }] }],
  [
    "archives in uris",
    { uris: ["http://a/b.tar", "http://a/b.zip?key=1", "http://a/b?as=c.zip"] },
    { fetch: [{ extract: true }, { extract: true }, { extract: false }] },
  ],
  [
    "empty fields",
    { args: [], user: "", networks: [{ mode: "host", labels: {} }], container: { type: "MESOS", linuxInfo: {} } },
    expect.not.objectContaining({ user: "" }),
  ],
  [
    "discovery ports and groups",
    { ipAddress: { networkName: "blue", groups: ["a"], discovery: { ports: [{ number: 80, name: "http" }] } } },
    { networks: overlay, container: { type: "MESOS", portMappings: [{ containerPort: 80, name: "http" }] } },
  ],
  ["the bridge by its name", { ipAddress: { networkName: "mesos-bridge" } }, { networks: bridge }],
  ["fields that upstream ignores", { storeUrls: ["http://a/b"], executorResources: { cpus: 1 } }, { cmd: "serve" }],
  [
    "a health check with port and portIndex",
    { healthChecks: [{ port: 80, portIndex: 0 }] },
    { healthChecks: [{ port: 80 }] },
  ],
  ["tty with an image", { tty: true, container: { docker } }, { tty: true }],
  [
    "external volumes of two drivers with any minimum health",
    { container: { docker, volumes: [external("a"), external("b")] }, upgradeStrategy: { minimumHealthCapacity: 1 } },
    { upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 0 } },
  ],
  [
    "volume options with punctuation",
    { container: { type: "MESOS", volumes: [external("a", { "dvdi/volume-type": "ssd" })] } },
    { container: { volumes: [{ external: { options: { "dvdi/volume-type": "ssd" } } }] } },
  ],
  [
    "a signed number and an empty pattern in constraints",
    {
      constraints: [
        ["rack", "max_per", "+2"],
        ["rack", "UNLIKE", ""],
      ],
    },
    {
      constraints: [
        ["rack", "MAX_PER", "+2"],
        ["rack", "UNLIKE", ""],
      ],
    },
  ],
])("accepts an app with %s", async (_, fields, expected) => {
  expect({ app: await create(fields) }).toMatchObject({ app: expected });
});

it("places an app by a pattern in Java's syntax", async () => {
  expect((await launch({ constraints: [["hostname", "LIKE", "(?i)\\QAGENT-\\E[\\d&&[^1]]"]] })).agentId).toBe(
    "agent-2",
  );
});

it("maps one host port for TCP and UDP separately", async () => {
  const portMappings = ["tcp", "udp"].map((protocol) => ({ containerPort: 53, hostPort: 31053, protocol }));
  const { info } = await launch({ networks: bridge, container: { docker, portMappings } });
  expect(info.container?.docker?.port_mappings).toEqual(
    ["tcp", "udp"].map((protocol) => ({ container_port: 53, host_port: 31053, protocol })),
  );
  expect(info.resources?.find(({ name }) => name === "ports")?.ranges?.range).toEqual([{ begin: 31053, end: 31053 }]);
});

it("an app with a COMMAND and a Mesos check is healthy when the first one passes", async () => {
  const task = await launch({
    healthChecks: [{ protocol: "COMMAND", command: { value: "true" } }, { protocol: "MESOS_TCP" }],
  });
  marathon.mesos.update(task, "TASK_RUNNING", { healthy: true });
  await marathon.settle();
  expect([task.info.health_check?.type, (await marathon.ok("GET", "/v2/apps/app")).app.tasksHealthy]).toEqual([
    "COMMAND",
    1,
  ]);
});

it("ignores the version of a whole app, and rejects it in a partial update", async () => {
  const exported = { cmd: "serve", version: "2020-01-01T00:00:00.000Z" };
  const statuses: number[] = [];
  for (const query of ["", "?force=true&partialUpdate=false", "?force=true"])
    statuses.push((await marathon.call("PUT", `/v2/apps/app${query}`, exported)).status);
  expect(statuses).toEqual([201, 200, 422]);
});

it("an app can still be scaled after its group starts to enforce another role", async () => {
  await marathon.ok("PUT", "/v2/groups/shop", {
    groups: [{ id: "db", enforceRole: false, apps: [{ id: "a", cmd: "x" }] }],
  });
  await marathon.ok("PATCH", "/v2/groups/shop", { enforceRole: true });
  await marathon.ok("PUT", "/v2/apps/shop/db/a?force=true", { instances: 2 });
  expect((await marathon.ok("GET", "/v2/apps/shop/db/a")).app).toMatchObject({ role: "*", instances: 2 });
});

it("fills in upstream's defaults for a pod, and accepts its spellings", async () => {
  const container = {
    resources: {},
    user: "",
    endpoints: [{ name: "web", protocol: ["http"] }],
    image: { kind: "docker", id: "web" },
  };
  const scheduling = {
    backoff: { backoffFactor: 0.5 },
    placement: { constraints: [{ fieldName: "hostname", operator: "unique" }] },
  };
  expect(
    await marathon.ok("POST", "/v2/pods", podWith(container, { scheduling, executorResources: { disk: 20 } })),
  ).toMatchObject({
    containers: [
      { resources: { cpus: 1, mem: 128 }, endpoints: [{ hostPort: 0, protocol: ["http"] }], image: { kind: "DOCKER" } },
    ],
    scheduling: { placement: { constraints: [{ operator: "UNIQUE" }] } },
    executorResources: { cpus: 0.1, mem: 32, disk: 20 },
  });
});

const resident = (persistent: object, more: object = {}): object => ({
  ...{ id: "/shop/db", role: "shop", cmd: "serve", ...more },
  container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 1, ...persistent } }] },
});

it.each<[string, string, object]>([
  ["/args", "apps", { id: "/app", args: [] }],
  ["/acceptedResourceRoles", "apps", resident({}, { acceptedResourceRoles: ["shop"] })],
  [
    "/container/volumes(0)/persistent/constraints",
    "apps",
    resident({ type: "path", constraints: [["path", "LIKE", "("]] }),
  ],
  ["/containers(0)/resourceLimits/mem", "pods", podWith({ resourceLimits: { mem: 1 } })],
  [
    "/containers(0)/endpoints(0)/networkNames",
    "pods",
    podWith({ endpoints: [{ name: "web", networkNames: ["red"] }] }),
  ],
])("rejects a definition that can never work because of %s", async (path, collection, definition) => {
  expect(await marathon.call("POST", `/v2/${collection}`, definition)).toMatchObject({
    status: 422,
    body: { details: [{ path }] },
  });
});

it.each<[object, string, string]>([
  [
    { mem: 32 },
    "Container exited with status 137",
    "Container exited with status 137: out of memory (memory limit: 32 MB)",
  ],
  [{ mem: 32, resourceLimits: { mem: 64 } }, "", "out of memory (memory limit: 64 MB)"],
  [{ mem: 32, resourceLimits: { mem: "unlimited" } }, "Killed", "Killed: out of memory"],
  [{ mem: 32 }, "Killed: out of memory (memory limit: 32 MB)", "Killed: out of memory (memory limit: 32 MB)"],
])("the last task failure names an out-of-memory kill: %j, %j", async (fields, message, expected) => {
  marathon.mesos.update(await launch(fields), "TASK_FAILED", { message, reason: "REASON_CONTAINER_LIMITATION_MEMORY" });
  await marathon.advance(1);
  expect((await marathon.ok("GET", "/v2/apps/app")).app.lastTaskFailure.message).toBe(expected);
});
