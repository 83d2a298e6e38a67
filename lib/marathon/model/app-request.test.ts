import { describe, expect, it } from "vitest";
import { seal } from "../../sealed-secret";
import { appOf, rules } from "../test/sample-app";
import type { ErrorDetail } from "../types";
import { ApiError } from "./api-error";
import { readApp, readNewApp, updatedApp } from "./app-request";
import { appProblems } from "./app-validation";
import { emptyRoot, withSpec } from "./root";

/** The validation errors of a body, as `path: message`. */
function problems(body: object): string[] {
  try {
    const details = appProblems(appOf(body), ["*"]);
    return details.flatMap(({ path, errors }) => errors.map((error) => `${path}: ${error}`));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { details, message } = error.body;
    return Array.isArray(details)
      ? details.flatMap(({ path, errors }) => errors.map((each) => `${path}: ${each}`))
      : [message];
  }
}

const image = { image: "nginx" };
const docker = { type: "DOCKER", docker: image };

describe("defaults", () => {
  it("are filled in for a plain command", () => {
    expect(appOf({ id: "a" })).toEqual({
      id: "/a",
      cmd: "x",
      env: {},
      labels: {},
      instances: 1,
      cpus: 1,
      mem: 128,
      disk: 0,
      gpus: 0,
      executor: "",
      role: "*",
      constraints: [],
      fetch: [],
      dependencies: [],
      backoffSeconds: 1,
      backoffFactor: 1.15,
      maxLaunchDelaySeconds: 300,
      networks: [{ mode: "host" }],
      portDefinitions: [{ port: 0, protocol: "tcp", name: "default", labels: {} }],
      requirePorts: false,
      healthChecks: [],
      readinessChecks: [],
      upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
      unreachableStrategy: { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 },
      killSelection: "YOUNGEST_FIRST",
      version: "2024-01-02T03:04:05.678Z",
    });
  });

  it("are filled in for bridge ports, health checks and external volumes", () => {
    const app = appOf({
      container: {
        ...docker,
        volumes: [{ containerPath: "/d", external: { name: "v", provider: "dvdi", options: { "dvdi/driver": "r" } } }],
      },
      networks: [{ mode: "container/bridge" }],
      healthChecks: [{ protocol: "HTTP" }],
    });
    expect(app.container?.portMappings).toEqual([
      { containerPort: 0, hostPort: 0, servicePort: 0, protocol: "tcp", name: "default", labels: {} },
    ]);
    expect(app.portDefinitions).toBeUndefined();
    expect(app.healthChecks[0]).toMatchObject({
      path: "/",
      portIndex: 0,
      intervalSeconds: 60,
      gracePeriodSeconds: 300,
    });
    expect(app.upgradeStrategy).toEqual({ minimumHealthCapacity: 0.5, maximumOverCapacity: 0 });
  });
});

describe("legacy networking", () => {
  const old = (network: string, more: object = {}) => ({
    container: { type: "DOCKER", docker: { ...image, network, portMappings: [{ containerPort: 80, hostPort: 0 }] } },
    ...more,
  });

  it("is converted to the current format", () => {
    const bridge = appOf(old("BRIDGE", { ports: [0] }));
    expect(bridge.networks).toEqual([{ mode: "container/bridge" }]);
    expect(bridge.container?.docker).toEqual({
      image: "nginx",
      privileged: false,
      forcePullImage: false,
      parameters: [],
    });
    expect(bridge.container?.portMappings).toMatchObject([{ containerPort: 80, hostPort: 0, protocol: "tcp" }]);
    const user = appOf(old("USER", { ipAddress: { networkName: "n" } }));
    expect(user.networks).toEqual([{ mode: "container", name: "n" }]);
    expect(appOf({ ports: [8080, 0] }).portDefinitions).toMatchObject([{ port: 8080 }, { port: 0 }]);
    expect(appOf({ uris: ["http://h/a.tgz", "http://h/b"] }).fetch.map(({ extract }) => extract)).toEqual([
      true,
      false,
    ]);
  });

  it.each([
    [old("BRIDGE", { networks: [{ mode: "host" }] }), "container.docker.network"],
    [old("BRIDGE", { container: { ...old("BRIDGE").container, portMappings: [] } }), "container.docker.portMappings"],
    [{ ports: [1], portDefinitions: [{ port: 2 }] }, "ports and port definitions"],
    [{ uris: ["a"], fetch: [{ uri: "a" }] }, "uris and fetch"],
    [old("USER"), "Network name must be specified"],
  ])("is rejected when incomplete or mixed with the current format: %j", (body, message) => {
    expect(problems(body).join()).toContain(message);
  });
});

it.each([
  [{ cpus: "1" }, "/cpus: error.expected.jsnumber"],
  [
    { container: { ...docker, portMappings: [{ name: 5 }] } },
    "/container/portMappings(0)/name: error.expected.jsstring",
  ],
  [{ instances: -1 }, "/instances: error.min"],
  [{ upgradeStrategy: { minimumHealthCapacity: 2 } }, "/upgradeStrategy/minimumHealthCapacity: error.max"],
  [{ constraints: [["hostname", "NEAR"]] }, "/constraints: operator must be one of the following"],
  [{ constraints: [["hostname", "LIKE", "("]] }, "/constraints: is not a valid regular expression"],
  [{ id: "/A" }, "/id: error.pattern"],
  [{ id: "/a/tasks" }, "/id: must not end with any of the following reserved keywords"],
  [{ cmd: null }, "/: AppDefinition must either contain one of 'cmd' or 'args', and/or a 'container'."],
  [{ args: ["a"] }, "/: AppDefinition must either contain one of 'cmd' or 'args', and/or a 'container'."],
  [{ healthChecks: [{ portIndex: 1 }] }, "/healthChecks(0): Health check port indices must address"],
  [{ healthChecks: [{ protocol: "COMMAND" }] }, "/healthChecks(0)/command: not defined"],
  [{ readinessChecks: [{}] }, "/readinessChecks(0)/portName: No port definition reference for portName http-api"],
  [
    { unreachableStrategy: { inactiveAfterSeconds: 9, expungeAfterSeconds: 3 } },
    "/unreachableStrategy/inactiveAfterSeconds: inactiveAfter",
  ],
  [{ acceptedResourceRoles: ["web"] }, "/acceptedResourceRoles: acceptedResourceRoles can only contain *"],
  [{ role: "web" }, "/role: got web, expected one of: [*]"],
  [{ portDefinitions: [{ name: "a" }, { name: "a" }] }, "/portDefinitions: Port names must be unique."],
  [{ portDefinitions: [{ port: 80 }, { port: 80 }] }, "/portDefinitions: Ports must be unique."],
  [{ networks: [{ mode: "host" }, { mode: "container", name: "n" }] }, "/networks: May specify a single host network"],
  [{ secrets: { s: { source: "p" } } }, "/secrets: Feature secrets is not enabled"],
  [{ env: { A: { secret: "s" } } }, "/env: use of secret-references"],
  [{ gpus: 1 }, "/: Feature gpu_resources is not enabled"],
  [{ resourceLimits: { cpus: 0.5 } }, "/resourceLimits/cpus: resource limit must be"],
  [
    { container: { ...docker, volumes: [{ containerPath: "d", persistent: { size: 1 } }] } },
    "/role: Resident apps cannot have the role *",
  ],
])("rejects %j", (body, message) => {
  expect(problems(body).join("\n")).toContain(message);
});

describe("secrets", () => {
  const key = "test key";
  const source = seal(key, "value");
  const withSecrets = { ...rules, features: new Set(["secrets"]), secretsKey: key };
  const problemsOf = (body: object) => {
    try {
      const { app } = readApp({ cmd: "x", ...body }, "/", withSecrets);
      return appProblems(updatedApp(emptyRoot("v"), "/app", app, false, withSecrets), ["*"]).map(({ path }) => path);
    } catch (error) {
      return ((error as ApiError).body.details as ErrorDetail[]).map(({ path }) => path);
    }
  };
  it.each<[object, string[]]>([
    [{ env: { A: { secret: "s" }, B: source }, secrets: { s: { source } } }, []],
    [{ env: { A: { secret: "other" } }, secrets: { s: { source } } }, ["/env/A/secret"]],
    [{ secrets: { s: { source: "a/name" } } }, ["/secrets/s/source"]],
    [{ env: { A: seal("another key", "value") } }, ["/env/A"]],
    [{ container: { ...docker, volumes: [{ containerPath: "f", secret: "s" }] } }, ["/container/volumes"]],
  ])("%j has errors at %j", (body, paths) => expect(problemsOf(body)).toEqual(paths));

  it("rejects sealed values when the feature is off", () => {
    expect(problems({ env: { A: source } }).join()).toContain("/env: use of secret-references");
  });
});

it("an app with an external volume allows one instance and no over-capacity", () => {
  const volume = {
    containerPath: "/d",
    external: { name: "v", provider: "dvdi", options: { "dvdi/driver": "rexray" } },
  };
  const app = { container: { ...docker, volumes: [volume] } };
  expect(problems(app)).toEqual([]);
  expect(problems({ ...app, instances: 2 }).join()).toContain("/instances: must be less than or equal to 1");
  expect(problems({ ...app, upgradeStrategy: { maximumOverCapacity: 1 } }).join()).toContain(
    "maximumOverCapacity: must be 0",
  );
  const sized = { ...volume, external: { ...volume.external, size: 5 } };
  expect(problems({ container: { ...docker, volumes: [sized] } }).join()).toContain("/external/size: is not possible");
});

describe("a partial update", () => {
  const version = "2024-01-02T03:04:05.678Z";
  const update = (current: object, body: object) => {
    const root = withSpec(emptyRoot(version), appOf(current));
    return updatedApp(root, "/app", readApp(body, "/", rules).app, true, rules);
  };

  it("keeps omitted fields", () => {
    const updated = update({ env: { A: "b" }, instances: 3 }, { cmd: "y", labels: { l: "m" } });
    expect(updated).toMatchObject({ cmd: "y", env: { A: "b" }, instances: 3, labels: { l: "m" } });
  });

  it("drops the ports of the previous network mode", () => {
    const bridged = update(
      { portDefinitions: [{ port: 80 }] },
      { container: docker, networks: [{ mode: "container/bridge" }] },
    );
    expect(appProblems(bridged, ["*"])).toEqual([]);
    const hosted = update(
      { container: docker, networks: [{ mode: "container/bridge" }] },
      { networks: [{ mode: "host" }] },
    );
    expect(hosted.container?.portMappings).toBeUndefined();
    expect(appProblems(hosted, ["*"])).toEqual([]);
  });
});

it("a missing-field error quotes the parent object unless it is nested too deeply", () => {
  const read = (body: object) => () => readNewApp(body, "/", rules);
  const missing = (object: string) =>
    expect.objectContaining({
      body: { message: "Invalid JSON", details: [{ path: "/id", errors: [`'id' is undefined on object: ${object}`] }] },
    });
  expect(read({ cmd: "x" })).toThrow(missing('{"cmd":"x"}'));
  let deep: unknown = 0;
  for (let level = 0; level < 100_000; level++) deep = [deep];
  expect(read({ deep })).toThrow(missing("(nested too deeply)"));
});
