import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../../services/marathon/test/simulated-marathon";
import { definitionsInTrees, type SavedNode } from "./legacy-definitions";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
});
afterEach(() => marathon.close());

function savedNodes(): SavedNode[] {
  return [...marathon.zookeeper.nodes].map(([path, { data }]) => ({
    path: `/marathon${path}`,
    data: data.toString("base64"),
  }));
}
const deploy = (id: string, cmd: string) => marathon.ok("PUT", `/v2/apps${id}?force=true`, { cmd, instances: 0 });

it("the current version of each app is extracted, also from a compressed node", async () => {
  const long = `echo ${"x".repeat(70_000)}`;
  await deploy("/shop/web", "first");
  await deploy("/shop/web", long);
  await deploy("/removed", "serve");
  await marathon.ok("DELETE", "/v2/apps/removed");
  const { definitions, warnings } = definitionsInTrees(savedNodes());
  expect(definitions).toMatchObject({ apps: [{ id: "/shop/web", cmd: long }], groups: [{ id: "/" }, { id: "/shop" }] });
  expect(warnings).toEqual([]);
});

it("an app that was deployed while the tree was read falls back to its saved version, with a warning", async () => {
  await deploy("/web", "first");
  const apps = savedNodes().filter(({ path }) => !path.includes("/history/"));
  await deploy("/web", "second");
  const history = savedNodes().filter(({ path }) => path.includes("/history/"));
  const { definitions, warnings } = definitionsInTrees([...apps, ...history]);
  expect(definitions.apps).toMatchObject([{ id: "/web", cmd: "first" }]);
  expect(warnings).toEqual([expect.stringContaining("/web was being deployed during the backup")]);
});

it.each([
  ["Marathon", "/marathon/state"],
  ["Chronos", "/chronos/state/state"],
])("%s data of a newer format is rejected", (service, path) => {
  const node = (formatVersion: number) => ({ path, data: btoa(JSON.stringify({ formatVersion })) });
  expect(definitionsInTrees([node(1)]).definitions.apps).toEqual([]);
  expect(() => definitionsInTrees([node(2)])).toThrow(`cannot read ${service}'s data`);
});
