import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { root } from "../../cli/host/paths";
import { bundle } from "../../cli/images/bundle";
import { nameOf, resourcesIn, type State } from "../../cli/pulumi/deployment";
import { buildPlugin } from "../../cli/steps/docker-plugin";
import { Project } from "../engine/support/project";
import { passphrase } from "../upgrade/support/checkout";
import { environmentFile, stack } from "../upgrade/support/cluster";
import { releases } from "../upgrade/support/releases";
import { missing } from "./support/fields";
import { fixtureJson, fixturePath, fixtureText } from "./support/fixture";
import { cloudEnvironments, type RecordedCloud } from "./support/record-clouds";

/** Resources whose deletion or replacement loses data, or the keys to it. */
const dataResources = [
  /drover:index:(BlockVolume|GlusterVolume|Identity|Marathon\w+|ChronosJob)::/,
  /docker:index\/volume:Volume::(block-store|.+-data)$/,
  /azure-native:(compute:Disk|resources:ResourceGroup)::/,
  /openstack:blockstorage\/volume:Volume::/,
];
const holdsData = ({ urn }: { urn: string }) => dataResources.some((pattern) => pattern.test(urn));

const plugins = mkdtempSync(join(tmpdir(), "drover-plugins-"));
afterAll(() => rmSync(plugins, { recursive: true }));

beforeAll(async () => {
  await Promise.all([buildPlugin(plugins), bundle({ drover: join(root, "plugins", "drover", "main.ts") }, plugins)]);
  const launcher = join(plugins, "pulumi-resource-drover");
  writeFileSync(launcher, `#!/bin/sh\nexec node '${join(plugins, "drover.cjs")}' "$@"\n`, { mode: 0o755 });
}, 90_000);

/** This working tree's program and providers, on a release's environment file. Every image differs from the recorded one. */
async function projectOn(commit: string): Promise<Project> {
  const project = await Project.make(stack, {});
  onTestFinished(() => project.remove());
  for (const name of ["drover", "docker"]) {
    project.usePlugin(join(plugins, `pulumi-resource-${name}`), { PULUMI_CONFIG_PASSPHRASE: passphrase });
  }
  // Definitions of declared apps are found from the repository's root.
  const ownFiles = relative(root, fixturePath(commit, "project", "own"));
  const environment = fixtureText(commit, `project/${environmentFile}`).replaceAll(" own/", ` ${ownFiles}/`);
  writeFileSync(join(project.folder, environmentFile), environment);
  return project;
}

/** Imports the state and previews an update. @returns the names of the resources that hold data */
async function expectDataKept(project: Project, state: State): Promise<string[]> {
  const stateFile = join(project.folder, "state.json");
  writeFileSync(stateFile, JSON.stringify(state));
  const imported = await project.run("stack", "import", "--file", stateFile, "--stack", project.stack);
  expect(imported.ok, imported.output).toBe(true);

  const { ok, output } = await project.run("preview", "--json", "--show-sames", "--show-replacement-steps");
  expect(ok, output.slice(-6000)).toBe(true);
  const allSteps = (JSON.parse(output) as { steps: { op: string; urn: string }[] }).steps;
  const steps = allSteps.filter(holdsData);
  const losses = steps.filter(({ op }) => !["same", "update", "create"].includes(op));
  expect(losses.map(({ op, urn }) => `${op} ${urn}`)).toEqual([]);

  // Users pass resource names to --target and --replace. Only a slave's image disk and its OpenStack credential are named after their content.
  const gone = allSteps
    .filter(({ op, urn }) => op === "delete" && !urn.endsWith(":ApplicationCredential::volumes"))
    .map(nameOf);
  expect(gone.filter((name) => !/^slave-\d+-images-/.test(name))).toEqual([]);

  const names = resourcesIn(state).filter(holdsData).map(nameOf);
  expect(missing(names, steps.filter(({ op }) => op !== "create").map(nameOf))).toEqual([]);
  return names;
}

describe.each(releases)("a preview on the state of $commit", { timeout: 300_000 }, ({ commit, hasInternalAuth }) => {
  it("deletes or replaces no data of a real cluster on Docker", async () => {
    const kept = await expectDataKept(await projectOn(commit), fixtureJson(commit, "state.json.br"));
    expect(kept).toEqual(expect.arrayContaining(["block-store", "ops100-data", "slave-000-data", "gv0"]));
  });

  it.each(cloudEnvironments)("deletes or replaces no data on %s, with mock providers", async (name) => {
    const { config, state, resources } = fixtureJson<RecordedCloud>(commit, `${name}.json.br`);
    const project = await Project.make(name, hasInternalAuth ? config : { ...config, "drover:internalAuth": "false" });
    onTestFinished(() => project.remove());
    for (const [id, resource] of Object.entries(resources)) project.store.write(id, resource);
    expect(await expectDataKept(project, state)).toEqual(expect.arrayContaining(["ops100-data", "pgdata"]));
  });
});
