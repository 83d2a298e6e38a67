import { virtualAddress } from "@drover/lib/routing/virtual-addresses";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
});
afterEach(() => marathon.close());

const networks = [{ mode: "container/bridge" }];
const named = (id: string, names: string, more: object = {}) => ({
  ...{ id, instances: 0, networks, container: { docker: { image: "db" } }, labels: { DROVER_NAMES: names } },
  ...more,
});
const names = async () => (await marathon.ok("GET", "/v2/names")).names;

async function rejection(app: object): Promise<string> {
  const { status, body } = await marathon.call("POST", "/v2/apps", app);
  expect(status).toBe(422);
  return JSON.stringify(body);
}

it("lists the names of apps and pods as soon as they are defined", async () => {
  await marathon.ok("POST", "/v2/apps", named("/shop/db", "db"));
  const endpoints = [{ name: "api", containerPort: 80, hostPort: 0, labels: { VIP_0: "/api:80" } }];
  const container = { name: "api", resources: { cpus: 1, mem: 64 }, exec: { command: { shell: "serve" } }, endpoints };
  await marathon.ok("POST", "/v2/pods", { id: "/api", networks, containers: [container] });
  expect(await names()).toEqual({
    "db.shop.vip.mesos": { address: virtualAddress("db.shop.vip.mesos"), workloads: ["/shop/db"] },
    "api.marathon.l4lb.thisdcos.directory": { address: expect.any(String), workloads: ["/api"] },
  });
});

it("rejects another app's name, but lets one update move it", async () => {
  await marathon.ok("POST", "/v2/apps", named("/shop/db", "db"));
  expect(await rejection(named("/shop/a", "db"))).toContain("db.shop.vip.mesos already belongs to /shop/db");
  await marathon.ok("PUT", "/v2/apps?force=true", [named("/shop/a", "db"), named("/shop/db", "old")]);
  expect(await names()).toMatchObject({ "db.shop.vip.mesos": { workloads: ["/shop/a"] } });
});

it("rejects an invalid name, and a name on the host's network", async () => {
  expect(await rejection(named("/a", "a b"))).toContain("'a b' is not a host name");
  expect(await rejection(named("/a", "a", { networks: [{ mode: "host" }] }))).toContain("needs a container network");
});

it("accepts invalid and repeated VIP labels, as earlier releases did", async () => {
  const portDefinitions = [{ port: 0, labels: { VIP_0: "/db:80", VIP_1: "nonsense" } }];
  for (const id of ["/a", "/b"]) await marathon.ok("POST", "/v2/apps", { id, cmd: "serve", portDefinitions });
  expect(await names()).toMatchObject({ "db.marathon.l4lb.thisdcos.directory": { workloads: ["/a", "/b"] } });
});
