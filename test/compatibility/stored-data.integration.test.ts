import { openFolder } from "@drover/lib/backup/folder";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SavedNode } from "../../cli/restore/legacy-definitions";
import { readSource } from "../../cli/restore/restore-backup";
import { releases } from "../upgrade/support/releases";
import { expectedToday, readDefinitions, unsealed } from "../upgrade/support/snapshot";
import { databasePassword } from "../upgrade/support/workloads";
import { fixtureJson, fixturePath } from "./support/fixture";
import { IsolatedServices } from "./support/isolated-services";

const services = new IsolatedServices();
beforeAll(() => services.start(), 600_000);
afterAll(() => services.remove(), 120_000);

describe.each(releases)("data stored by $commit", { timeout: 300_000 }, (release) => {
  const { commit } = release;

  it("opens from ZooKeeper with the same definitions, secrets and tasks", async () => {
    const { secretsKey: key = "any key" } = await readSource(await openFolder(fixturePath(commit, "backup")));
    const recorded = unsealed(expectedToday(fixtureJson(commit, "definitions.json"), release), key);
    const nodes = fixtureJson<SavedNode[]>(commit, "zookeeper.json.br");
    const trees = ["/marathon", "/chronos"].map((path) => ({
      path,
      nodes: nodes.filter((node) => node.path.startsWith(path)),
    }));
    const { marathon, scheduler } = await services.open(trees, key);

    const definitions = unsealed(await readDefinitions(marathon, scheduler), key);
    expect(definitions).toMatchObject(recorded);
    expect(definitions.apps.find(({ id }) => id === "/postgis")).toSatisfy((app) =>
      JSON.stringify(app).includes(databasePassword),
    );
    const { tasks } = await marathon<{ tasks: unknown[] }>("/v2/tasks");
    expect(tasks).toHaveLength(recorded.apps.reduce((sum, { instances }) => sum + Number(instances), 0));
  });
});
