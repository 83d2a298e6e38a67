import { rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join, relative } from "node:path";
import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { marathonPort, mesosMasterPort } from "@drover/lib/ports";
import { projectRoot } from "@drover/lib/roots";
import { afterAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { SimulatedMarathon } from "../../services/marathon/test/simulated-marathon";
import type { DataName } from "../../stacks/delete-data";
import { environmentOf } from "../../stacks/environment";
import { stateDir } from "../host/paths";
import { dataAtRisk } from "./data-at-risk";
import { previewSteps } from "./preview";

/** Where the SSH tunnel leads, by the service's port. */
const ports = vi.hoisted(() => new Map<number, number>());

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
vi.mock("@drover/lib/remote/link", () => ({
  ClusterLink: class {
    async dial(_: string, port: number) {
      if (!ports.has(port)) throw new Error("connection refused");
      return connect(ports.get(port) as number, "127.0.0.1");
    }
    close() {}
  },
}));
vi.mock("../host/paths", async (original) => ({
  ...(await original<object>()),
  stateDir: (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/data-at-risk-`),
}));
vi.mock("./preview");
afterAll(() => rmSync(stateDir, { recursive: true }));

const config = { "drover:cloud": "docker", "drover:slaves": "2" };
const { core, slaves } = environmentOf("ci", config);
const machines = [...core, ...slaves].map((machine) => ({ ...machine, instance: "0" }));
const urnOf = (type: string, name: string) => `urn:pulumi:ci::drover::drover:index:Cluster$${type}::${name}`;
const urn = urnOf("drover:index:MarathonGroup", "shop");

const web = { id: "web", cmd: "serve" };
const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }];
const database = (id: string) => ({
  id,
  cmd: "store",
  role: "shop",
  portDefinitions: [],
  container: { type: "MESOS", volumes },
});
const shop = (...apps: object[]) => ({ id: "shop", apps });

let marathon: SimulatedMarathon;
let unreachable: string | undefined;
let stderr: string;

beforeEach(async () => {
  [unreachable, stderr] = [undefined, ""];
  vi.spyOn(process.stderr, "write").mockImplementation((chunk) => {
    stderr += chunk;
    return true;
  });
  vi.mocked(previewSteps).mockReset().mockResolvedValue([]);
  marathon = await SimulatedMarathon.start();
  const agents = () =>
    slaves.map(({ address }) => ({
      agent_info: { id: { value: address }, hostname: address },
      active: address !== unreachable,
      total_resources: ["cpus", "mem", "disk"].map((name) => ({ name, scalar: { value: 1000 } })),
    }));
  const router = new Router({ onError: () => json({}, 500), onUnexpectedError: () => {} })
    .on("GET", "/metrics/snapshot", () => json({ "master/elected": 1, "registrar/log/recovered": 1 }))
    .on("POST", "/api/v1", () => json({ get_agents: { agents: agents() } }));
  const master = await listen((request, response) => void router.handle(request, response), 0, "127.0.0.1");
  ports.set(mesosMasterPort, master.port).set(marathonPort, Number(new URL(marathon.url).port));
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await marathon.close();
    await master.close();
  });
});

/** Runs apps on the first slave. */
async function deploy(...apps: object[]): Promise<void> {
  marathon.mesos.agents.clear();
  marathon.mesos.agents.add(slaves[0].address);
  await marathon.ok("PUT", "/v2/apps", apps);
  await marathon.settle();
}

function lossesOf(recorded: object, wanted: object | undefined, named: DataName[] = []) {
  const file = join(stateDir, "shop.json");
  writeFileSync(file, JSON.stringify(wanted ?? {}));
  const apps = JSON.stringify(wanted ? { shop: { definition: relative(projectRoot, file) } } : {});
  // The machines' steps are remembered by the state and the settings, which the tests share.
  rmSync(join(stateDir, "machines-unchanged-ci"), { force: true });
  const root = { urn: "", type: "pulumi:pulumi:Stack", outputs: { ssh: {}, machines } };
  const resources = [root, { urn, type: "drover:index:MarathonGroup", inputs: { definition: recorded } }];
  return dataAtRisk(environmentOf("ci", { ...config, "drover:apps": apps }), { deployment: { resources } }, [], named);
}

const namesAtRisk = async (...args: Parameters<typeof lossesOf>) => (await lossesOf(...args)).map(({ name }) => name);

it("runs no preview while the cluster has no persistent volume", async () => {
  await deploy({ ...web, id: "/shop/web" });
  expect(await namesAtRisk(shop(web), shop({ ...web, id: "mail" }))).toEqual([]);
  expect(previewSteps).not.toHaveBeenCalled();
});

it("lists nothing when a changed group keeps its database", async () => {
  await deploy(database("/shop/db"), { ...database("/other/db"), role: "other" });
  vi.mocked(previewSteps).mockResolvedValue([{ op: "update", urn }]);
  expect(await namesAtRisk(shop(database("db")), shop(database("db"), web))).toEqual([]);
});

it("lists a member dropped from a group, also when the cluster does not respond", async () => {
  ports.clear();
  expect(await namesAtRisk(shop(database("db"), web), shop(web))).toEqual(["app:/shop/db"]);
  expect(stderr).toContain("Mesos does not respond");
});

it("lists an app deployed into a group by hand only when the update changes or deletes that group", async () => {
  await deploy(database("/shop/manual"));
  expect(await namesAtRisk(shop(web), shop(web))).toEqual([]);
  vi.mocked(previewSteps).mockResolvedValue([{ op: "update", urn }]);
  expect(await namesAtRisk(shop(web), shop({ ...web, instances: 2 }))).toEqual(["app:/shop/manual"]);
  vi.mocked(previewSteps).mockResolvedValue([{ op: "delete", urn }]);
  expect(await namesAtRisk(shop(web), undefined)).toEqual(["app:/shop/manual"]);
});

it("lists a replaced slave only if its persistent volumes are named or cannot move", async () => {
  await deploy(database("/shop/db"));
  const group = shop(database("db"));
  const step = { op: "replace", urn: urnOf("docker:index/container:Container", "slave-000") };
  vi.mocked(previewSteps).mockResolvedValue([step]);
  expect(await namesAtRisk(group, group)).toEqual([]);
  expect(stderr).toMatch(/slave-000: the persistent volumes "data" of app \/shop\/db .* will move/);
  expect(await namesAtRisk(group, group, ["slave:slave-001"])).toEqual([]);
  expect(await namesAtRisk(group, group, ["slave:slave-000"])).toEqual(["slave:slave-000"]);
  unreachable = slaves[0].address;
  expect(await lossesOf(group, group)).toEqual([
    { name: "slave:slave-000", what: expect.stringContaining("They cannot move: slave-000 is unreachable") },
  ]);
});
