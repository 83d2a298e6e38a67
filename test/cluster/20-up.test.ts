import { beforeAll, describe, expect, it } from "vitest";
import { workingSetMb } from "../../bench/memory";
import { mesosPaths, missingMesosPaths } from "../compatibility/support/mesos-routes";
import { releases } from "../upgrade/support/releases";
import { type CommandResult, npm, pulumi, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { fourLetterWord, resolve } from "./support/machine";
import { ensure, until } from "./support/until";
import { updated } from "./support/update";

let up: CommandResult;
let cluster: LocalCluster;

beforeAll(async () => {
  up = await succeeded(npm("up", [], { timeoutSeconds: 540 }));
  console.log(`npm run up: ${up.seconds.toFixed(1)} s`);
  cluster = await LocalCluster.running();
});

it("`npm run up` prints the endpoints and next steps, and no secret", () => {
  const block = up.output.slice(up.output.lastIndexOf("Cluster selftest: load balancer answers"));
  for (const words of [
    "https://selftest.drover.localhost:8453",
    "https://mesos.selftest.drover.localhost:8453",
    "https://marathon.selftest.drover.localhost:8453",
    "https://chronos.selftest.drover.localhost:8453",
    "ops100 10.76.0.10, ops110 10.76.0.11, ops120 10.76.0.12",
    "slave-000 10.76.0.20, slave-001 10.76.0.21",
    "10.76.0.10:2181,10.76.0.11:2181,10.76.0.12:2181",
    "pulumi stack output credentials --show-secrets -s selftest",
    "drover down selftest",
  ]) {
    expect(block).toContain(words);
  }
  expect(up.output).not.toContain(cluster.outputs.credentials.password);
});

it("`pulumi up --refresh` changes nothing", async () => {
  const { output } = await updated("a refresh", pulumi(["up", "--refresh", "--yes", "--skip-preview", "-s", stack]));
  expect(output).toMatch(/Resources:\s+\d+ unchanged\s/);
});

it("`status --json` reports the outputs without the password", async () => {
  // The first writes to the shared volume can miss a brick, and are then healed.
  const { stdout } = await until("a healthy status", 90, () => succeeded(npm("status", ["--json", "--timeout", "30"])));
  const { endpoints, machines, zookeeper, dnsServers, credentials } = cluster.outputs;
  expect(JSON.parse(stdout)).toEqual({
    stack,
    isWell: true,
    health: "answers",
    findings: expect.any(Array),
    endpoints,
    machines,
    zookeeper,
    dnsServers,
    username: credentials.username,
  });
});

it("`npm run ssh` runs a command on a machine", async () => {
  const { stdout } = await succeeded(npm("ssh", ["ops100", "hostname"]));
  expect(stdout.trim()).toBe("ops100");
});

it("runs Mesos 1.11.0 with its web UI", async () => {
  const get = async (path: string) => (await cluster.frontDoor.request("mesos", path, { password: true })).body;
  expect(JSON.parse(await get("/version"))).toMatchObject({ version: "1.11.0" });
  expect(await get("/")).toContain("<h2>Frameworks</h2>");
});

it("serves the Mesos master routes of every release", async () => {
  const paths = releases.flatMap(({ commit }) => mesosPaths(commit));
  expect(paths).toContain("/state");
  expect(await missingMesosPaths(cluster.frontDoor, paths)).toEqual([]);
});

describe("the load balancer", () => {
  it.each([
    ["mesos", "/version"],
    ["marathon", "/v2/info"],
    ["chronos", "/v1/scheduler/jobs"],
    ["console", "/"],
  ])("requires the password for %s", async (name, path) => {
    const closed = await cluster.frontDoor.request(name, path);
    expect(closed.status).toBe(401);
    expect(closed.headers["www-authenticate"]).toContain("Basic");
    expect((await cluster.frontDoor.request(name, path, { password: true })).status).toBe(200);
  });

  it("redirects HTTP to HTTPS", async () => {
    const { status, headers } = await cluster.frontDoor.requestPlain("marathon", "/v2/apps?id=a", 8090);
    expect(status).toBe(308);
    expect(headers.location).toBe("https://marathon.selftest.drover.localhost:8453/v2/apps?id=a");
  });

  it("returns 404 for an unknown host", async () => {
    expect((await cluster.frontDoor.request("nobody", "/")).status).toBe(404);
  });
});

it("slaves register with the configured resources and attributes", async () => {
  const { slaves } = await cluster.frontDoor.mesos<{
    slaves: { hostname: string; active: boolean; resources: { cpus: number; mem: number }; attributes: object }[];
  }>("/slaves");
  const found = slaves.map(({ hostname, active, resources, attributes }) => ({
    hostname,
    active,
    cpus: resources.cpus,
    mem: resources.mem,
    attributes,
  }));
  expect(found.sort((a, b) => a.hostname.localeCompare(b.hostname))).toEqual(
    ["000", "001"].map((number, i) => ({
      hostname: `10.76.0.${20 + i}`,
      active: true,
      cpus: 4,
      mem: 2048,
      attributes: { machine: `slave-${number}`, zone: ["a", "b"][i] },
    })),
  );
});

it("ZooKeeper has one leader and two followers", async () => {
  const modes = await Promise.all(
    cluster.core().map(async ({ address }) => /^Mode: (\w+)/m.exec(await fourLetterWord(address, "srvr"))?.[1]),
  );
  expect(modes.sort()).toEqual(["follower", "follower", "leader"]);
});

it("every DNS server resolves the cluster domain and Mesos names", async () => {
  const core = cluster.core().map(({ address }) => address);
  for (const server of core) {
    expect(await resolve(server, "ops110.selftest.drover.localhost")).toEqual(["10.76.0.11"]);
    expect(await resolve(server, "marathon.selftest.drover.localhost")).toEqual(core);
    await until(`leader.mesos at ${server}`, 60, async () => {
      const [leader = "no address"] = await resolve(server, "leader.mesos");
      ensure(core.includes(leader), leader);
      return true;
    });
  }
});

it("the five machines together use less than 4 GB of memory", async () => {
  const machines = await workingSetMb(stack);
  const total = Object.values(machines).reduce((sum, mb) => sum + mb, 0);
  console.log(`memory: ${total.toFixed(0)} MB together, ${JSON.stringify(machines)}`);
  expect(Object.keys(machines)).toHaveLength(5);
  expect(total).toBeLessThan(4000);
});
