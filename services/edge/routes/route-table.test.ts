import type { App, HealthCheck, Task } from "@drover/lib/marathon/types";
import { expect, it } from "vitest";
import { testApp, testTask } from "../test/marathon";
import type { AppRoutesOptions } from "./app-routes";
import { readApp } from "./read-app";
import { render } from "./render";
import { routeTable } from "./route-table";

const options: AppRoutesOptions = {
  domain: "c.example",
  serves: () => true,
  addressOf: (host) => (host === "slave1" ? "10.0.0.11" : undefined),
  wasUsable: () => false,
};

const servicePorts = { first: 10_000, last: 20_000 };
const table = (apps: App[], changes: Partial<AppRoutesOptions> = {}) =>
  routeTable(
    apps.map((app) => readApp(app, { ...options, ...changes })),
    servicePorts,
  );
const only = (app: App, changes: Partial<AppRoutesOptions> = {}) => table([app], changes).apps[0];
const hosts = (app: App) => only(app)?.hosts.map(({ host }) => host);
const messages = (apps: App[]) => table(apps).problems.map(({ appId, message }) => `${appId} ${message}`);
const httpCheck = { protocol: "HTTP" } as HealthCheck;

it("serves an app by its reversed path, its virtual hosts and its service port", () => {
  expect(hosts(testApp("/demo-nginx", 10_001, []))).toEqual(["demo-nginx.c.example"]);
  expect(hosts(testApp("/prod/web", 10_001, []))).toEqual(["web.prod.c.example"]);
  const labels = { HAPROXY_0_VHOST: "Shop.example,www.shop.example" };
  expect(hosts(testApp("/shop", 10_001, [], { labels }))).toEqual([
    "shop.c.example",
    "shop.example",
    "www.shop.example",
  ]);
});

it("uses HTTP mode for a service port only if the app calls for it, and serves the host name unless MODE is tcp", () => {
  const modes = (changes: Partial<App>) => {
    const routes = only(testApp("/a", 10_001, [], changes));
    return [routes?.ports[0]?.backend, routes?.hosts[0]?.backend];
  };
  expect(modes({})).toEqual(["tcp_a_0", "http_a_0"]);
  expect(modes({ healthChecks: [httpCheck] })).toEqual(["http_a_0", "http_a_0"]);
  expect(modes({ labels: { HAPROXY_0_VHOST: "x.example" } })).toEqual(["http_a_0", "http_a_0"]);
  expect(modes({ healthChecks: [httpCheck], labels: { HAPROXY_0_MODE: "tcp" } })).toEqual(["tcp_a_0", undefined]);
});

it("routes only to running tasks that pass their health checks", () => {
  const alive = (isAlive: boolean) => [{ alive: isAlive, consecutiveFailures: 0 }];
  const tasks: Task[] = [
    testTask("/a", "10.0.0.1:31001", { id: "alive", healthCheckResults: alive(true) }),
    testTask("/a", "10.0.0.1:31002", { id: "unhealthy", healthCheckResults: alive(false) }),
    testTask("/a", "10.0.0.1:31003", { id: "half", healthCheckResults: [...alive(true), ...alive(false)] }),
    testTask("/a", "10.0.0.1:31004", { id: "fresh" }),
    testTask("/a", "10.0.0.1:31005", { id: "known" }),
    testTask("/a", "10.0.0.1:31006", { id: "gone", state: "TASK_UNREACHABLE", healthCheckResults: alive(true) }),
  ];
  const names = (healthChecks: HealthCheck[]) =>
    only(testApp("/a", 10_001, [], { tasks, healthChecks }), {
      wasUsable: (id) => id === "known",
    })?.backends[0]?.servers.map(({ name }) => name);
  expect(names([httpCheck])).toEqual(["alive", "known"]);
  expect(names([])).toEqual(["alive", "unhealthy", "half", "fresh", "known"]);
});

it("routes to a task only once each of its health checks has a result", () => {
  const passed = { alive: true, consecutiveFailures: 0 };
  const tasks = [
    testTask("/a", "10.0.0.1:31001", { id: "all", healthCheckResults: [passed, passed] }),
    testTask("/a", "10.0.0.1:31002", { id: "one", healthCheckResults: [passed] }),
    testTask("/a", "10.0.0.1:31003", { id: "known", healthCheckResults: [passed] }),
    testTask("/a", "10.0.0.1:31004", { id: "known-failing", healthCheckResults: [{ ...passed, alive: false }] }),
    testTask("/a", "10.0.0.1:31005", { id: "earlier-version", version: "2023", healthCheckResults: [passed] }),
  ];
  // Only the first Mesos check runs.
  const healthChecks = [httpCheck, { protocol: "COMMAND" }, { protocol: "MESOS_TCP" }] as HealthCheck[];
  const routes = only(testApp("/a", 10_001, [], { tasks, healthChecks }), {
    wasUsable: (id) => id.startsWith("known"),
  });
  expect(routes?.backends[0]?.servers.map(({ name }) => name)).toEqual(["all", "known", "earlier-version"]);
});

it("routes to a task only once it is ready, and keeps it while a new leader checks it again", () => {
  const tasks = [
    testTask("/a", "10.0.0.1:31001", { id: "ready", ready: true }),
    testTask("/a", "10.0.0.1:31002", { id: "warming", ready: false }),
    testTask("/a", "10.0.0.1:31003", { id: "known", ready: false }),
  ];
  const routes = only(testApp("/a", 10_001, [], { tasks }), { wasUsable: (id) => id === "known" });
  expect(routes?.backends[0]?.servers.map(({ name }) => name)).toEqual(["ready", "known"]);
});

it("sends HTTP requests over TLS to a port with an HTTPS health check, and leaves its service port alone", () => {
  const options = (labels = {}) =>
    only(
      testApp("/a", 10_001, ["10.0.0.1:31001"], { labels, healthChecks: [{ protocol: "MESOS_HTTPS" } as HealthCheck] }),
      { wasUsable: () => true },
    )?.backends.map(({ mode, servers }) => `${mode} ${servers[0]?.options}`);
  expect(options()).toEqual(["http ssl verify none", "tcp "]);
  expect(options({ HAPROXY_0_BACKEND_SERVER_OPTIONS: "ssl verify none" })?.[0]).toBe("http ssl verify none");
});

it("addresses tasks by host port or container IP, and skips unresolvable hosts", () => {
  const server = (changes: Partial<App>, host: string) =>
    only(testApp("/a", 10_001, [`${host}:31001`], changes))?.backends[0]?.servers.map((s) => `${s.address}:${s.port}`);
  expect(server({}, "10.0.0.1")).toEqual(["10.0.0.1:31001"]);
  expect(server({}, "slave1")).toEqual(["10.0.0.11:31001"]);
  expect(server({}, "slave2")).toEqual([]);
  expect(server({ networks: [{ mode: "container", name: "net" }] }, "10.0.0.1")).toEqual(["172.17.0.9:80"]);
  const portDefinitions = [{ port: 10_001, protocol: "tcp" as const, labels: {} }];
  expect(server({ networks: [{ mode: "host" }], container: undefined, portDefinitions }, "10.0.0.1")).toEqual([
    "10.0.0.1:31001",
  ]);
});

it("reports and excludes invalid apps, and serves the others", () => {
  const apps = [
    testApp("/bad-host", 10_001, [], { labels: { HAPROXY_0_VHOST: "a b\n  server x" } }),
    testApp("/bad-index", 10_002, [], { labels: { HAPROXY_3_MODE: "http" } }),
    testApp("/bad-mode", 10_003, [], { labels: { HAPROXY_0_MODE: "udp" } }),
    testApp("/good", 10_004, [], { labels: { HAPROXY_0_VHOSTS: "x" } }),
  ];
  expect(table(apps).apps.map(({ appId }) => appId)).toEqual(["/good"]);
  expect(messages(apps)).toEqual([
    expect.stringContaining("/bad-host not served: label HAPROXY_0_VHOST: 'a b"),
    "/bad-index not served: labels HAPROXY_3_… are given, but the app has no tcp port with that index",
    "/bad-mode not served: label HAPROXY_0_MODE: 'udp' is neither http nor tcp",
    "/good unknown labels: HAPROXY_0_VHOSTS",
  ]);
});

it("assigns each host name and port to one app, and never a port that a machine needs", () => {
  const fixed = testApp("/fixed", 10_005, []);
  for (const mapping of fixed.container?.portMappings ?? []) mapping.hostPort = 16_666;
  const apps = [
    testApp("/b", 10_001, [], { labels: { HAPROXY_0_VHOST: "a.c.example" } }),
    testApp("/a", 10_001, []),
    testApp("/c", 16_666, []),
    testApp("/d", 5050, []),
    fixed,
  ];
  expect(messages(apps)).toEqual([
    "/b host name a.c.example already belongs to /a",
    "/b service port 10001 already belongs to /a",
    "/c service port 16666 is not proxied: /fixed takes it as a host port",
    "/d service port 5050 is not within 10000 to 20000",
  ]);
  const { apps: routes } = table(apps);
  expect(routes[0] && render(routes[0]).hosts).toBe("a.c.example/ http_a_0\n");
  const sections = routes.map((app) => render(app).sections).join("");
  expect(sections.match(/bind :\d+/g)).toEqual(["bind :10001", "bind :10005"]);
});
it("serves internal apps and ports only on internal proxies", () => {
  const front = { serves: (groups: readonly string[]) => groups.length === 0 || groups.includes("external") };
  const grouped = (labels: Record<string, string>) => only(testApp("/a", 10_001, [], { labels }), front);
  expect(grouped({ HAPROXY_GROUP: "internal" })).toBeUndefined();
  expect(grouped({ HAPROXY_GROUP: "internal,external" })).toBeDefined();
  expect(grouped({ HAPROXY_GROUP: "internal", HAPROXY_0_GROUP: "external" })).toBeDefined();
  expect(grouped({ HAPROXY_0_ENABLED: "false" })).toBeUndefined();
});

it("shifts traffic from blue to green under one name, and gives a canary its weight", () => {
  const deployed = (colour: string, port: number, count: number, labels: Record<string, string>) =>
    testApp(
      `/shop-${colour}`,
      port,
      Array.from({ length: count }, (_, i) => `10.0.0.1:${port + i}`),
      {
        labels: { HAPROXY_DEPLOYMENT_GROUP: "shop", HAPROXY_0_PORT: "10001", ...labels },
      },
    );
  const blue = deployed("blue", 10_010, 4, { HAPROXY_DEPLOYMENT_STARTED_AT: "2024-01-01T00:00:00" });
  const green = (count: number, target: string, more = {}) =>
    deployed("green", 10_020, count, {
      ...{ HAPROXY_DEPLOYMENT_STARTED_AT: "2024-02-01T00:00:00", HAPROXY_DEPLOYMENT_TARGET_INSTANCES: target, ...more },
    });
  const servers = (apps: App[]) => {
    const { apps: routes, problems } = table(apps);
    expect(problems).toEqual([]);
    expect(routes).toMatchObject([{ ports: [{ port: 10_001 }], hosts: [{ host: "shop.c.example" }] }]);
    const found = routes[0]?.backends[0]?.servers ?? [];
    return ["blue", "green"].map((colour) => found.filter(({ name }) => name.includes(colour)).length);
  };
  expect(servers([blue])).toEqual([4, 0]);
  expect(servers([green(1, "4"), blue])).toEqual([3, 1]);
  expect(servers([green(4, "4"), blue])).toEqual([0, 4]);
  expect(servers([green(4, "4")])).toEqual([0, 4]);

  const canary = green(1, "5", { HAPROXY_0_BACKEND_SERVER_OPTIONS: "weight 10" });
  expect(servers([blue, canary])).toEqual([4, 1]);
  const weights = table([blue, canary]).apps.flatMap((app) => render(app).sections.match(/(?<=weight )\d+$/gm));
  expect(weights.filter((weight) => weight === "10")).toHaveLength(2);
});

it("gives a shared host name and path to the app with the greater BACKEND_WEIGHT", () => {
  const shop = (id: string, weight: string) =>
    testApp(id, 0, [], { labels: { HAPROXY_0_VHOST: "shop.example", HAPROXY_0_BACKEND_WEIGHT: weight } });
  expect(messages([shop("/a", "1"), shop("/b", "2")])).toEqual(["/a host name shop.example already belongs to /b"]);
});

it("applies access restrictions to the service port as well as the host name", () => {
  const guards = {
    HAPROXY_0_AUTH: "realm:user:$5$salt$abcdefgh",
    HAPROXY_0_BACKEND_HTTP_OPTIONS: "http-request deny if { path_beg /admin }",
  };
  for (const [label, value] of Object.entries(guards)) {
    const guarded = (more = {}) => testApp("/a", 10_001, [], { labels: { [label]: value, ...more } });
    expect(only(guarded())?.ports).toMatchObject([{ mode: "http", backend: "http_a_0" }]);
    expect(messages([guarded({ HAPROXY_0_MODE: "tcp" })])[0]).toContain(`not served: label ${label}: it needs HTTP`);
  }
});

it("does not let a label claim another app's own name or assigned port", () => {
  const labels = { HAPROXY_0_VHOST: "z.c.example", HAPROXY_0_BACKEND_WEIGHT: "9", HAPROXY_0_PORT: "10003" };
  const apps = [
    testApp("/a", 10_001, [], { labels }),
    testApp("/b", 10_002, [], { labels: { HAPROXY_DEPLOYMENT_GROUP: "z", HAPROXY_0_BACKEND_WEIGHT: "9" } }),
    testApp("/z", 10_003, []),
  ];
  expect(messages(apps)).toEqual([
    "/a host name z.c.example already belongs to /z",
    "/a service port 10003 already belongs to /z",
    "/b host name z.c.example already belongs to /z",
  ]);
});

it("serves an app with SSL_CERT by its names, and does not open its service port without TLS", () => {
  const app = testApp("/a", 10_001, [], { labels: { HAPROXY_0_SSL_CERT: "/etc/ssl/a.pem" } });
  expect(only(app)).toMatchObject({ hosts: [{ host: "a.c.example" }], ports: [] });
  expect(messages([app])).toEqual([expect.stringContaining("label HAPROXY_0_SSL_CERT: the service port stays closed")]);
});
