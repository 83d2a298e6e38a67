import { withMarathon } from "@drover/lib/remote/marathon";
import { beforeEach, expect, it, vi } from "vitest";
import { declaredApps } from "../../components/apps/declared-apps";
import type { DataName } from "../../stacks/delete-data";
import { environmentOf } from "../../stacks/environment";
import { persistentVolumesAtRisk } from "../cluster/slave-volumes";
import { dataAtRisk } from "./data-at-risk";
import { previewSteps } from "./preview";

vi.mock("../../components/apps/declared-apps");
vi.mock("@drover/lib/remote/marathon");
vi.mock("../cluster/slave-volumes");
vi.mock("../terminal/progress");
vi.mock("./preview");

const database = (id: string) => ({ id, container: { volumes: [{ containerPath: "data", persistent: {} }] } });
const shop = (...apps: object[]) => ({ id: "shop", apps });
const urn = "urn:pulumi:ci::drover::drover:index:Cluster$drover:index:MarathonGroup::shop";

async function namesAtRisk(
  recorded: object,
  wanted: ReturnType<typeof shop>[],
  named: DataName[] = [],
): Promise<string[]> {
  const groups = wanted.map((definition) => ({ name: "shop", definition, settings: {} as never }));
  vi.mocked(declaredApps).mockReturnValue({ apps: [], groups, jobs: [] });
  const root = { urn: "", type: "pulumi:pulumi:Stack", outputs: { ssh: {}, machines: [] } };
  const resources = [root, { urn, type: "drover:index:MarathonGroup", inputs: { definition: recorded } }];
  const losses = await dataAtRisk(
    environmentOf("ci", { "drover:cloud": "docker" }),
    { deployment: { resources } },
    [],
    named,
  );
  return losses.map(({ name }) => name);
}

beforeEach(() => {
  vi.mocked(withMarathon).mockResolvedValue([]);
  vi.mocked(persistentVolumesAtRisk).mockResolvedValue([]);
  vi.mocked(previewSteps).mockReset().mockResolvedValue([]);
});

it("runs no preview when no data is in question", async () => {
  vi.mocked(withMarathon).mockResolvedValue([database("/shop/db"), database("/other/db")]);
  expect(await namesAtRisk(shop(database("db")), [shop(database("db"), { id: "web" })])).toEqual([]);
  expect(previewSteps).not.toHaveBeenCalled();
});

it("lists a member dropped from a group, also when Marathon does not answer", async () => {
  vi.mocked(withMarathon).mockRejectedValue(new Error("no answer"));
  expect(await namesAtRisk(shop(database("db"), { id: "web" }), [shop()])).toEqual(["app:/shop/db"]);
});

it("lists an app deployed into a group by hand only when the update changes or deletes that group", async () => {
  vi.mocked(withMarathon).mockResolvedValue([database("/shop/manual")]);
  expect(await namesAtRisk(shop(), [shop()])).toEqual([]);
  vi.mocked(previewSteps).mockResolvedValue([{ op: "update", urn }]);
  expect(await namesAtRisk(shop(), [shop({ id: "web" })])).toEqual(["app:/shop/manual"]);
  vi.mocked(previewSteps).mockResolvedValue([{ op: "delete", urn }]);
  expect(await namesAtRisk(shop(), [])).toEqual(["app:/shop/manual"]);
});

it("lists slaves whose persistent volumes cannot move or are named, and no others", async () => {
  const volumes = [{ id: "db#data#1", app: "/db", path: "data" }];
  vi.mocked(persistentVolumesAtRisk).mockResolvedValue([
    { name: "slave:slave-001", volumes, obstacle: "no room" },
    { name: "slave:slave-002", volumes },
    { name: "slave:slave-003", volumes },
  ]);
  expect(await namesAtRisk(shop(), [shop()], ["slave:slave-003"])).toEqual(["slave:slave-001", "slave:slave-003"]);
});
