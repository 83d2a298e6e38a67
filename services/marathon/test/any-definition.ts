import fc from "fast-check";

const { constantFrom: anyOf } = fc;
/** An object with any of these fields. */
const some = (fields: Record<string, fc.Arbitrary<unknown>>, required: object = {}): fc.Arbitrary<object> =>
  fc.record(fields, { requiredKeys: [] }).map((chosen) => ({ ...required, ...chosen }));
const list = (item: fc.Arbitrary<unknown>): fc.Arbitrary<unknown[]> => fc.array(item, { maxLength: 2 });

const labels = fc.dictionary(anyOf("a", "labels", "ü b"), fc.string({ maxLength: 3 }), { maxKeys: 2 });
const port = { protocol: anyOf("tcp", "UDP", "tcp,udp"), name: fc.stringMatching(/^[a-z]{3}$/), labels };
const portMappings = list(
  some({ ...port, containerPort: anyOf(0, 80), hostPort: anyOf(0, 31000), servicePort: anyOf(0, 10500) }),
);
const networks = anyOf([], [{ mode: "HOST", labels: {} }], [{ mode: "container/bridge" }], [{ name: "blue" }]);
const unreachableStrategy = anyOf<unknown>("disabled", {}, { inactiveAfterSeconds: 5 });
const upgrade = some({ minimumHealthCapacity: anyOf(0, 0.5, 1), maximumOverCapacity: anyOf(0, 0, 0.2) });
const volumes = list(
  anyOf<object>(
    { containerPath: "/host", hostPath: "/mnt", mode: "ro" },
    { containerPath: "data", persistent: { size: 1 } },
    { containerPath: "/block", external: { name: "v", provider: "dvdi", options: { "dvdi/driver": "rexray" } } },
  ),
);

const networking = fc.oneof(
  some({
    networks,
    portDefinitions: list(some({ ...port, port: anyOf(0, 10501) })),
    container: some({ portMappings, volumes }, { docker: { image: "web" } }),
  }),
  some({
    ports: list(anyOf(0, 10502)),
    container: some(
      { docker: some({ network: anyOf("BRIDGE", "host", "NONE"), portMappings }, { image: "web" }) },
      { type: "MESOS" },
    ),
  }),
  some({
    ipAddress: some(
      { labels, discovery: anyOf({}, { ports: [{ number: 80, name: "http" }] }) },
      { networkName: "blue" },
    ),
  }),
);

const settings = some(
  {
    ...{
      labels,
      env: labels,
      args: anyOf([], null),
      user: anyOf("", "nobody"),
      tty: fc.boolean(),
      requirePorts: fc.boolean(),
    },
    ...{
      cpus: anyOf(0.1, 2),
      instances: anyOf(0, 1),
      resourceLimits: anyOf({}, { mem: "unlimited" }),
      secrets: anyOf({}),
    },
    ...{ upgradeStrategy: upgrade, unreachableStrategy, residency: anyOf({}), taskKillGracePeriodSeconds: fc.nat(5) },
    uris: list(anyOf("http://a/b.tgz", "http://a/c")),
    dependencies: list(anyOf("../db", "/cache", "queue")),
    constraints: list(
      anyOf(["hostname", "unique"], ["rack", "CLUSTER", ""], ["rack", "LIKE", ""], ["rack", "GROUP_BY", "2"]),
    ),
    healthChecks: list(
      some(
        { protocol: anyOf("http", "TCP", "MESOS_HTTP", "COMMAND"), port: anyOf(80), path: anyOf("", "/up") },
        { command: { value: "true" } },
      ),
    ),
  },
  { cmd: "serve", role: "shop" },
);
/** Apps without an id, for the group `/shop`. Marathon rejects some of them. */
export const apps = fc.tuple(settings, networking).map((parts) => Object.assign({}, ...parts));

const container = some(
  {
    ...{
      labels,
      environment: anyOf({}, { labels: "" }),
      user: anyOf("", "nobody"),
      image: anyOf({ kind: "docker", id: "web" }),
    },
    endpoints: fc.array(
      some(
        { hostPort: anyOf(0, 31000), containerPort: anyOf(80), protocol: anyOf([], ["http"]), labels },
        { name: "web" },
      ),
      { maxLength: 1 },
    ),
    healthCheck: anyOf({ exec: { command: { argv: ["true"] } } }),
    artifacts: list(anyOf({ uri: "http://a/b" })),
  },
  { name: "web", resources: {}, exec: { command: { shell: "serve" } } },
);
const placement = some({
  constraints: list(
    anyOf({ fieldName: "rack", operator: "like", value: "" }, { fieldName: "rack", operator: "CLUSTER", value: "" }),
  ),
  acceptedResourceRoles: anyOf([], ["*"]),
});
/** Pods with the id `/shop/web/pod`. */
export const pods = fc
  .tuple(
    container,
    some({
      labels,
      networks,
      executorResources: anyOf({}, { mem: 64 }),
      scheduling: some({ upgrade, unreachableStrategy, placement }),
    }),
  )
  .map(([only, fields]) => ({ ...fields, id: "/shop/web/pod", containers: [only] }));
