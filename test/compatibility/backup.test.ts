import { buffer } from "node:stream/consumers";
import { openFolder } from "@drover/lib/backup/folder";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { readSource } from "../../cli/restore/restore-backup";
import { changesIn, SimulatedCluster } from "../../cli/restore/test/simulated-cluster";
import { releases } from "../upgrade/support/releases";
import { expectedToday, type Get, readDefinitions, restorable, unsealed } from "../upgrade/support/snapshot";
import { databasePassword, sharedFile } from "../upgrade/support/workloads";
import { fixtureJson, fixturePath } from "./support/fixture";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

const key = "the key of another cluster";

let cluster: SimulatedCluster;
beforeEach(async () => {
  cluster = await SimulatedCluster.start(key);
  // Without agents no task starts, so Marathon sends no health checks.
  cluster.marathon.mesos.agents.clear();
});
afterEach(() => cluster.close());

it.each(releases)("a backup of $commit restores into a cluster with another key", async (release) => {
  const backup = await openFolder(fixturePath(release.commit, "backup"));
  const source = await readSource(backup);
  expect(source.warnings).toEqual([]);

  await cluster.apply(await cluster.plan(source), source);

  const scheduler: Get = async (path) => JSON.parse((await cluster.askChronos("GET", `/v1/scheduler/${path}`)).body);
  const restored = unsealed(await readDefinitions((path) => cluster.marathon.ok("GET", path), scheduler), key);
  const recorded = unsealed(
    expectedToday(fixtureJson(release.commit, "definitions.json"), release),
    source.secretsKey ?? key,
  );
  expect(restored).toMatchObject(restorable(recorded));
  expect(JSON.stringify(restored.apps.find(({ id }) => id === "/postgis"))).toContain(databasePassword);
  const volumes = backup.manifest.blockVolumes.map(({ name }) => [`volume:${name}`, "replace"]);
  expect(changesIn(await cluster.plan(source))).toEqual({
    "shared-volume:gv0": "update",
    ...Object.fromEntries(volumes),
  });
  const archive = backup.manifest.sharedVolume;
  expect(archive && String(await buffer(backup.read(archive)))).toContain(sharedFile.text);
});
