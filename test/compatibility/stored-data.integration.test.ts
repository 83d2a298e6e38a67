import { existsSync } from "node:fs";
import { isSealed, unseal } from "@drover/lib/sealed-secret";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openBackup, secretsFile, volumeFile } from "../../cli/backup/folder";
import { readSavedTrees } from "../../cli/backup/tree-files";
import type { StoredNode } from "../../cli/backup/zookeeper-trees";
import { exec } from "../../cli/host/exec";
import { releases } from "../upgrade/support/releases";
import { type Definitions, expectedToday, readDefinitions } from "../upgrade/support/snapshot";
import { databasePassword, sharedFile } from "../upgrade/support/workloads";
import { fixtureJson, fixturePath, fixtureText } from "./support/fixture";
import { IsolatedServices } from "./support/isolated-services";

const services = new IsolatedServices();
beforeAll(() => services.start(), 600_000);
afterAll(() => services.remove(), 120_000);

/** Replaces each sealed secret by its value, so that definitions of clusters with different keys can be compared. */
function unsealed(definitions: Definitions, key: string): Definitions {
  return JSON.parse(JSON.stringify(definitions), (_, value) =>
    typeof value === "string" && isSealed(value) ? (unseal(key, value) ?? value) : value,
  );
}

describe.each(releases)("data stored by $commit", { timeout: 300_000 }, (release) => {
  const { commit } = release;
  const backup = fixturePath(commit, "backup");
  const otherKey = "the key of another cluster";
  const hasKey = existsSync(fixturePath(commit, "backup", secretsFile));
  const key = hasKey ? fixtureText(commit, `backup/${secretsFile}`) : otherKey;
  const recorded = unsealed(expectedToday(fixtureJson(commit, "definitions.json"), release), key);

  it("opens from ZooKeeper with the same definitions, secrets and tasks", async () => {
    const nodes = fixtureJson<StoredNode[]>(commit, "zookeeper.json.br");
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

  it("opens from its backup in a cluster with another key", async () => {
    expect(Object.keys((await openBackup(backup)).files)).toContain(volumeFile);
    const { marathon, scheduler } = await services.open(await readSavedTrees(backup, otherKey), otherKey);

    expect(unsealed(await readDefinitions(marathon, scheduler), otherKey)).toMatchObject(recorded);
    const extract = ["-xzOf", volumeFile, sharedFile.path.replace("/mnt/gv0", ".")];
    expect(await exec("tar", extract, { cwd: backup, limitMs: 30_000 })).toBe(sharedFile.text);
  });
});
