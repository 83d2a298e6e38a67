import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { generateKeyPair } from "@drover/lib/ssh/key-pair";
import { targetAt } from "@drover/lib/ssh/test/target";
import { Server as SshServer } from "ssh2";
import { expect, it, onTestFinished } from "vitest";
import type { Outputs } from "../pulumi/state";
import { anApp } from "../test/app";
import { checkCluster } from "./check-cluster";
import { checkCoreMachines, coreFindings, failingContainers, serviceLevels, volumeFinding } from "./core-machines";
import { certificatesFinding, routeFindings } from "./edge";
import { loadBalancerFindings } from "./load-balancer";
import { appsFinding, slavesFinding } from "./services";

const now = Date.parse("2026-01-01T00:00:00Z");
const outputs = {
  slaves: 2,
  machines: [
    { hostname: "ops100", role: "core", address: "10.0.0.10" },
    { hostname: "slave-000", role: "slave", address: "10.0.0.20" },
    { hostname: "slave-001", role: "slave", address: "10.0.0.21" },
  ],
} as unknown as Outputs;

it("names a missing slave, and how long it has been missing", () => {
  const slaves = [
    { hostname: "10.0.0.20", active: true },
    { hostname: "10.0.0.21", active: false },
  ];
  expect(slavesFinding({ hostname: "", slaves }, outputs, now - 300_000, now)).toEqual({
    what: "slaves",
    ok: false,
    text: "1 of 2 active; missing: slave-001, for 5 min",
  });
});

it("distinguishes a drained slave from a missing one", () => {
  const slaves = [
    { hostname: "10.0.0.20", active: true },
    { hostname: "10.0.0.21", active: false, deactivated: true },
  ];
  const { text } = slavesFinding({ hostname: "", slaves }, outputs, now - 300_000, now);
  expect(text).toBe("1 of 2 active; drained (see `drover undrain`): slave-001");
});

it("names a drained member of a scale set", () => {
  const slaves = [
    { hostname: "10.0.8.4", active: true },
    { hostname: "10.0.8.5", active: false, deactivated: true, attributes: { machine: "slave-000001" } },
  ];
  const { text } = slavesFinding({ hostname: "", slaves }, { ...outputs, machines: [] }, undefined, now);
  expect(text).toBe("1 of 2 active; drained (see `drover undrain`): slave-000001");
});

it("names the first few unhealthy apps", () => {
  const broken = Array.from({ length: 9 }, (_, i) => anApp({ id: `/a${i}`, tasksHealthy: 0, tasksUnhealthy: 2 }));
  const { ok, text } = appsFinding([anApp(), ...broken], {}, now);
  expect(ok).toBe(false);
  expect(text).toMatch(/^a0: 0 of 2 healthy: 2 of its tasks fail their health check; .*; … 9 in all$/);
  expect(appsFinding([anApp()], {}, now)).toEqual({ what: "apps", ok: true, text: "1 healthy" });
});

it("reports unreachable core machines, stopped services and ZooKeeper's leader", () => {
  const list = "zookeeper\trunning\tUp 2 hours (healthy)\nchronos\texited\tExited (137) 5 minutes ago\n";
  expect(failingContainers(list)).toEqual(["chronos: Exited (137) 5 minutes ago"]);
  const found = coreFindings([
    { hostname: "ops100", zooKeeper: "leader", failing: failingContainers(list) },
    { hostname: "ops110", zooKeeper: "follower", failing: [] },
    { hostname: "ops120", problem: "SSH to ops120 failed" },
  ]);
  expect(found.map(({ ok, text }) => [ok, text])).toEqual([
    [false, "2 of 3 reachable; SSH to ops120 failed"],
    [false, "ops100 chronos: Exited (137) 5 minutes ago"],
    [false, "2 of 3 members serving, leader ops100"],
  ]);
});

it("reports each routing problem once", () => {
  const unserved = {
    appId: "/shop/web",
    message: "not served: label HAPROXY_0_STICKY: 'treu' is neither true nor false",
    isServed: false,
  };
  const partly = { appId: "/b", message: "service port 10001 belongs to /a already", isServed: true };
  expect(routeFindings([partly, unserved, unserved])).toEqual([
    { what: "routes", ok: false, text: `shop/web: ${unserved.message}` },
    { what: "routes", ok: true, text: `served, but b: ${partly.message}` },
  ]);
});

it("reports the first certificate to expire, and failed orders", () => {
  const shop = { name: "shop.example", ends: "2026-03-01T00:00:00Z" };
  const later = { name: "*.example", ends: "2026-05-01T00:00:00Z" };
  const text = "2 for other names; 1 being ordered; shop.example expires first, on 2026-03-01";
  expect(certificatesFinding([later, shop, { name: "new.example" }])).toEqual([
    { what: "certificates", ok: true, text },
  ]);
  const problem = "DNS problem: NXDOMAIN looking up A for shop.example";
  expect(certificatesFinding([later, { ...shop, problem }])[0]).toMatchObject({
    ok: false,
    text: `shop.example, expires 2026-03-01: ${problem}`,
  });
  expect(certificatesFinding([])).toEqual([]);
});

it("reports an offline replica and pending heals of the shared volume", () => {
  const brick = { brick: "10.0.0.10:/b", connected: true, pending: 0, splitBrain: 0 };
  const nameOf = () => "ops100";
  expect(volumeFinding([brick, brick], nameOf).ok).toBe(true);
  expect(
    volumeFinding(
      [
        { ...brick, connected: false },
        { ...brick, pending: 3 },
      ],
      nameOf,
    ),
  ).toMatchObject({
    ok: false,
    text: "replica offline on ops100; 3 entries pending heal",
  });
});

it.each([
  ["2027-01-20", "2026-07-01", true, "`drover up ci` renews it from 2026-07-01"],
  ["2026-01-20", "2025-07-01", false, "`drover up ci` renews it"],
  ["2026-01-20", undefined, false, "its CA expires then. Run `drover rotate ci`"],
])("says how to renew a certificate that expires on %s and is due on %s", (ends, due, ok, renewal) => {
  const certificate = { ends: new Date(ends), due: due ? new Date(due) : undefined };
  const [, finding] = loadBalancerFindings("ci", { isHealthy: true, text: "answers", certificate }, new Date(now));
  expect(finding).toEqual({ what: "certificate", ok, text: `valid until ${ends}: ${renewal}` });
});

it("times out on a cluster that accepts connections and never answers", async () => {
  const silent = createServer();
  silent.listen(0, "127.0.0.1");
  await once(silent, "listening");
  onTestFinished(() => void silent.close());
  const url = `https://ci.localhost:${(silent.address() as AddressInfo).port}`;
  const findings = await checkCluster("ci", {
    ...outputs,
    endpoints: { frontDoor: url, mesos: url, marathon: url, chronos: url },
    frontDoorAddress: "127.0.0.1",
    credentials: { username: "admin", password: "" },
    machines: [{ hostname: "ops100", role: "core", address: "127.0.0.1", instance: "i", zone: "a" }],
    ssh: { user: "drover", privateKey: generateKeyPair().private },
  } as unknown as Outputs);
  expect(findings.filter(({ ok }) => ok).map(({ what }) => what)).toEqual([]);
});

it("calls a machine that logs in reachable, and gives its checks the whole timeout", async () => {
  const server = new SshServer({ hostKeys: [generateKeyPair().private] }, (client) => {
    client.on("error", () => {}).on("authentication", (login) => login.accept());
    client.on("session", (accept) => accept().on("exec", (start) => start()));
  });
  const { machines } = await checkCoreMachines([await targetAt(server)], false, 2_000, (first) => first);
  expect(coreFindings(machines).slice(0, 2)).toMatchObject([
    { ok: true, text: "1 of 1 reachable" },
    { ok: false, text: expect.stringContaining("ops100 is reachable, but reading its containers timed out after 2 s") },
  ]);
});

it("takes patch levels only from started core services", () => {
  const list = [
    "edge\trunning\tUp 1 hour\tedge\t2026-12-01",
    "chronos\texited\tExited (1) 1 hour ago\tchronos\t2025-01-01",
    "own\trunning\tUp 1 hour\t\t2025-01-02",
    "marathon\trunning\tUp 1 hour\tmarathon\t",
  ];
  expect(serviceLevels(`${list.join("\n")}\n`)).toEqual(["2026-12-01"]);
});
