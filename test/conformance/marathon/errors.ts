import { expect, it } from "vitest";
import { base, type MarathonApi, sleeper } from "./api";

/** Rejected requests: status codes, messages and error paths. */
export function errors(api: () => MarathonApi): void {
  const app = { id: `${base}/wrong`, ...sleeper };
  const bridge = { networks: [{ mode: "container/bridge" }] };
  const docker = { type: "DOCKER", docker: { image: "x" } };
  const persistent = { containerPath: "data", mode: "RW", persistent: { size: 10 } };
  const post = (fields: object) => api().call("POST", "/v2/apps", { ...app, ...fields });

  it("invalid JSON is 400, with the parser's message", async () => {
    for (const body of ["{", "nonsense"]) {
      const response = await api().call("POST", "/v2/apps", body);
      expect([response.status, response.body.message]).toEqual([400, "Invalid JSON"]);
      expect(typeof response.body.details).toBe("string");
    }
  });

  it.each<[string, object, string, RegExp]>([
    ["a string for a number", { cpus: "1" }, "/cpus", /^error\.expected\.jsnumber$/],
    ["a number for a string", { cmd: 1 }, "/cmd", /^error\.expected\.jsstring$/],
    ["an object for an array", { constraints: {} }, "/constraints", /^error\.expected\.jsarray$/],
    ["a number for a boolean", { requirePorts: 1 }, "/requirePorts", /^error\.expected\.jsboolean$/],
    [
      "a nested field",
      { container: { docker: { image: 1 } } },
      "/container/docker/image",
      /^error\.expected\.jsstring$/,
    ],
    ["an id in capitals", { id: "/UPPER" }, "/id", /^error\.pattern$/],
    ["a negative instance count", { instances: -1 }, "/instances", /^error\.min$/],
  ])("JSON of the wrong shape: %s", async (_name, fields, path, message) => {
    const { status, body } = await post(fields);
    expect([400, 422]).toContain(status);
    expect(body).toEqual({ message: "Invalid JSON", details: [{ path, errors: [expect.stringMatching(message)] }] });
  });

  it.each<[string, object, string, RegExp]>([
    [
      "a reserved id",
      { id: `${base}/tasks` },
      "/id",
      /^must not end with any of the following reserved keywords: restart, tasks, versions, \., \.\./,
    ],
    [
      "nothing to run",
      { cmd: undefined },
      "/",
      /^AppDefinition must either contain one of 'cmd' or 'args', and\/or a 'container'\.$/,
    ],
    ["cmd and args", { args: ["x"] }, "/", /'cmd'/],
    [
      "an unknown operator",
      { constraints: [["hostname", "NEAR"]] },
      "/constraints",
      /^operator must be one of the following UNIQUE, CLUSTER, GROUP_BY, LIKE, MAX_PER, UNLIKE or IS$/,
    ],
    [
      "a constraint with one field",
      { constraints: [["hostname"]] },
      "/constraints",
      /^Each constraint must have either 2 or 3 fields$/,
    ],
    [
      "MAX_PER without a number",
      { constraints: [["hostname", "MAX_PER"]] },
      "/constraints",
      /^MAX_PER requires an integer value$/,
    ],
    [
      "LIKE without a pattern",
      { constraints: [["hostname", "LIKE"]] },
      "/constraints",
      /^LIKE and UNLIKE require a non-empty, regular expression value$/,
    ],
    [
      "an invalid pattern",
      { constraints: [["hostname", "LIKE", "("]] },
      "/constraints",
      /^is not a valid regular expression$/,
    ],
    [
      "an out-of-range port index",
      { healthChecks: [{ protocol: "HTTP", portIndex: 7 }] },
      "/healthChecks(0)",
      /^Health check port indices must address an element of the ports array or container port mappings\.$/,
    ],
    [
      "two Mesos checks",
      { healthChecks: [{ protocol: "MESOS_TCP" }, { protocol: "MESOS_HTTP" }] },
      "/",
      /^AppDefinition can contain at most one Mesos health check$/,
    ],
    [
      "a readiness check for an undefined port",
      { readinessChecks: [{ portName: "none" }] },
      "/readinessChecks(0)/portName",
      /^No port definition reference for portName none$/,
    ],
    [
      "duplicate port names",
      {
        portDefinitions: [
          { port: 0, name: "a" },
          { port: 0, name: "a" },
        ],
      },
      "/portDefinitions",
      /^Port names must be unique\.$/,
    ],
    [
      "duplicate ports",
      { portDefinitions: [{ port: 81 }, { port: 81 }] },
      "/portDefinitions",
      /^Ports must be unique\.$/,
    ],
    [
      "host and bridge together",
      { networks: [{ mode: "host" }, ...bridge.networks], container: docker },
      "/networks",
      /single host network, single bridge network/,
    ],
    ["resources of another role", { acceptedResourceRoles: ["someone-else"] }, "/acceptedResourceRoles", /./],
    [
      "expungeAfterSeconds below inactiveAfterSeconds",
      { unreachableStrategy: { inactiveAfterSeconds: 2, expungeAfterSeconds: 1 } },
      "/unreachableStrategy/inactiveAfterSeconds",
      /inactiveAfterSeconds/,
    ],
    [
      "a secret without the feature",
      { secrets: { a: { source: "b" } } },
      "/secrets",
      /^Feature secrets is not enabled\. Enable with --enable_features secrets\)$/,
    ],
    ["a secret reference without the feature", { env: { A: { secret: "a" } } }, "/env", /secret/],
    [
      "GPUs without the feature",
      { gpus: 1 },
      "/",
      /^Feature gpu_resources is not enabled\. Enable with --enable_features gpu_resources\)$/,
    ],
    [
      "a persistent volume of size 0",
      { container: { type: "MESOS", volumes: [{ ...persistent, persistent: { size: 0 } }] } },
      "/container/volumes(0)/persistent/size",
      /0/,
    ],
    [
      "a persistent volume with a slash",
      { container: { type: "MESOS", volumes: [{ ...persistent, containerPath: "/data" }] } },
      "/container/volumes(0)/containerPath",
      /^value must not contain "\/"$/,
    ],
    ["a Docker container without an image", { container: { type: "DOCKER" } }, "/container/docker", /not defined/],
  ])("a validation error: %s", async (_name, fields, path, message) => {
    const { status, body } = await post(fields);
    expect(status, JSON.stringify(body)).toBe(422);
    expect(body.message).toBe("Object is not valid");
    expect(body.details).toContainEqual({ path, errors: [expect.stringMatching(message)] });
  });

  it.each<[string, object]>([
    ["container.docker.network", { ...bridge, container: { ...docker, docker: { image: "x", network: "HOST" } } }],
    ["ipAddress", { ...bridge, ipAddress: { networkName: "x" } }],
    ["ports and portDefinitions", { ports: [80], portDefinitions: [{ port: 81 }] }],
    ["uris and fetch", { uris: ["http://a/b"], fetch: [{ uri: "http://a/c" }] }],
  ])("a legacy field together with its replacement: %s", async (_name, fields) => {
    expect((await post(fields)).status).toBe(422);
  });

  it("no rejected app was created", async () => {
    expect((await api().get(`/v2/apps${app.id}`)).status).toBe(404);
    expect(await api().get(`/v2/apps${base}/none`)).toMatchObject({
      status: 404,
      body: { message: `App '${base}/none' does not exist` },
    });
  });
}
