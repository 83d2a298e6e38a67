import type { PodStatus } from "@drover/lib/marathon/pod-types";
import { expect, it } from "vitest";
import { isPublic } from "./app-routes";
import { podWorkload } from "./pod-workload";
import { readApp } from "./read-app";

const options = {
  domain: "c.test",
  serves: isPublic,
  addressOf: () => undefined,
  wasUsable: (id: string) => id === "known",
};
const endpoint = (name: string, more: object = { hostPort: 0 }) => ({
  name,
  containerPort: 80,
  protocol: ["tcp"],
  ...more,
});
const containers = [
  { name: "side", endpoints: [endpoint("local", {})] },
  {
    name: "web",
    endpoints: [endpoint("http")],
    healthCheck: { http: { endpoint: "http", path: "/", scheme: "HTTP" } },
  },
];

/** An instance as Marathon reports it. @param healthy undefined before the first result */
function instance(id: string, healthy?: boolean, status = healthy ? "STABLE" : "DEGRADED", state = "TASK_RUNNING") {
  const reason = healthy === undefined ? "health-unreported-by-mesos" : "health-reported-by-mesos";
  const web = {
    endpoints: [{ name: "http", allocatedHostPort: 31_000 }],
    conditions: [{ value: `${healthy === true}`, reason }],
  };
  return {
    ...{ id, status, agentHostname: "10.0.0.1", networks: [{ addresses: ["172.17.0.9"] }] },
    containers: [
      { status: state, ...web },
      { status: state, endpoints: [{ name: "local" }], conditions: [] },
    ],
  };
}

function read(labels?: Record<string, string>, instances = [instance("up", true)], mode = "container/bridge") {
  const spec = { version: "1", labels, containers, networks: [{ mode }] };
  return readApp(podWorkload({ id: "/shop/pod", spec, instances } as unknown as PodStatus), options);
}

const external = { HAPROXY_GROUP: "external" };

it("serves a pod's first reachable endpoint by name, with labels that count the endpoints of all containers", () => {
  expect(read({ ...external, HAPROXY_1_VHOST: "shop.test", HAPROXY_1_PORT: "10005" }).routes).toMatchObject({
    hosts: [{ host: "pod.shop.c.test" }, { host: "shop.test" }],
    ports: [{ port: 10_005, mode: "http" }],
    backends: [{ servers: [{ name: "up", address: "10.0.0.1", port: 31_000 }] }],
  });
  const [backend] = read(external, undefined, "container").routes?.backends ?? [];
  expect(backend?.servers).toMatchObject([{ address: "172.17.0.9", port: 80 }]);
});

it.each<Record<string, string> | undefined>([undefined, { HAPROXY_1_PORT: "10005" }, { HAPROXY_GRUOP: "internal" }])(
  "serves a pod with the labels %o only inside the cluster",
  (labels) => {
    expect(read(labels)).toMatchObject({
      routes: { hosts: [] },
      inside: { routes: { hosts: [{ host: "pod.shop.c.test" }] } },
    });
  },
);

it("routes only to instances whose containers all run and pass their health checks", () => {
  const instances = [
    ...[instance("up", true), instance("unhealthy", false), instance("fresh"), instance("known")],
    ...[instance("stopping", true, "TERMINAL"), instance("lost", true, "DEGRADED", "TASK_UNREACHABLE")],
  ];
  expect(read(external, instances).tasks).toEqual(["up", "known"]);
});

it.each([
  [{ HAPROXY_0_VHOST: "shop.test" }, "no tcp port with that index"],
  [{ HAPROXY_1_MODE: "tcp" }, "add the label HAPROXY_1_PORT"],
])("rejects the labels %o", (labels, message) => {
  expect(read({ ...external, ...labels }).problems).toMatchObject([
    { isServed: false, message: expect.stringContaining(message) },
  ]);
});
