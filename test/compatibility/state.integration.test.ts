import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { providerTarget } from "../../cli/compile/targets";
import { root } from "../../cli/host/paths";
import { nameOf, resourcesIn, type State } from "../../cli/pulumi/state";
import { buildPlugin } from "../../cli/steps/docker-plugin";
import { writePluginScript } from "../../cli/steps/plugin-script";
import { plain } from "../../plugins/drover/server/values";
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

/** The types that `MachineConfig` has replaced. */
const partOfConfiguration = /:(InstalledService|MachineFiles|MachineReady|MachineTrust|ServiceFiles)::/;

const isMachine = /:(Container::(ops\d+|slave-\d+)$|Instance::|VirtualMachine::)/;

const plugins = mkdtempSync(join(tmpdir(), "drover-plugins-"));
afterAll(() => rmSync(plugins, { recursive: true }));

beforeAll(async () => {
  await Promise.all([buildPlugin(plugins), writePluginScript(join(plugins, "pulumi-resource-drover"), providerTarget)]);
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

async function importState(project: Project, state: State): Promise<void> {
  const stateFile = join(project.folder, "state.json");
  writeFileSync(stateFile, JSON.stringify(state));
  const imported = await project.run("stack", "import", "--file", stateFile, "--stack", project.stack);
  expect(imported.ok, imported.output).toBe(true);
}

/** Imports the state and previews an update. @returns the names of the resources that hold data */
async function expectDataKept(project: Project, state: State, keepsMachines: boolean): Promise<string[]> {
  await importState(project, state);
  const { ok, output } = await project.run("preview", "--json", "--show-sames", "--show-replacement-steps");
  expect(ok, output.slice(-6000)).toBe(true);
  const allSteps = (JSON.parse(output) as { steps: { op: string; urn: string }[] }).steps;
  const steps = allSteps.filter(holdsData);
  const losses = steps.filter(({ op }) => !["same", "update", "create"].includes(op));
  expect(losses.map(({ op, urn }) => `${op} ${urn}`)).toEqual([]);

  // Users pass resource names to --target and --replace. Only the OpenStack credential is named after its content.
  const gone = allSteps
    .filter(({ op, urn }) => op === "delete" && !urn.endsWith(":ApplicationCredential::volumes"))
    .filter(({ urn }) => !partOfConfiguration.test(urn));
  expect(gone.map(nameOf)).toEqual([]);

  const machines = allSteps.filter(({ urn }) => isMachine.test(urn));
  if (keepsMachines) {
    expect(machines.length).toBeGreaterThan(3);
    const changed = machines.filter(({ op }) => !["same", "update"].includes(op));
    expect(changed.map(({ op, urn }) => `${op} ${urn}`)).toEqual([]);
    // On OpenStack, they keep the boot volumes that Nova has created.
    expect(allSteps.filter(({ urn }) => urn.includes(":Volume::boot-")).map(nameOf)).toEqual([]);
  }

  const names = resourcesIn(state).filter(holdsData).map(nameOf);
  expect(missing(names, steps.filter(({ op }) => op !== "create").map(nameOf))).toEqual([]);
  return names;
}

it("a preview replaces no container because the host's daemon.json added log options to it", async () => {
  const { commit = "" } = releases.find(({ hasSameMachines }) => hasSameMachines) ?? {};
  const state = fixtureJson<State>(commit, "state.json.br");
  const onHost = resourcesIn(state).filter(({ urn }) => /DockerCloud\$docker:index\/container:/.test(urn));
  expect(onHost.map(nameOf)).toEqual(expect.arrayContaining(["front-door", "ops100", "ops100-images-seed"]));
  // The engine merges its defaults into a container's options, and the plugin reads them back.
  for (const { outputs } of onHost) Object.assign(outputs?.logOpts as object, { compress: "true", env: "os,customer" });
  const project = await projectOn(commit);
  await importState(project, state);

  const { ok, output } = await project.run("preview", "--json");

  expect(ok, output.slice(-6000)).toBe(true);
  const { steps } = JSON.parse(output) as { steps: { op: string; urn: string }[] };
  const replaced = steps.filter(({ op, urn }) => op === "replace" && onHost.some((each) => each.urn === urn));
  expect(replaced.map(nameOf)).toEqual([]);
}, 300_000);

describe.each(releases)("a preview on the state of $commit", { timeout: 300_000 }, (release) => {
  const { commit, hasInternalAuth, upgradesInPlace, hasSameMachines } = release;

  it("deletes or replaces no data or machine of a real cluster on Docker", async () => {
    const kept = await expectDataKept(await projectOn(commit), fixtureJson(commit, "state.json.br"), upgradesInPlace);
    expect(kept).toEqual(expect.arrayContaining(["block-store", "ops100-data", "slave-000-data", "gv0"]));
  });

  async function cloudProject(name: string) {
    const { config, state, resources } = fixtureJson<RecordedCloud>(commit, `${name}.json.br`);
    const project = await Project.make(name, hasInternalAuth ? config : { ...config, "drover:internalAuth": "false" });
    onTestFinished(() => project.remove());
    for (const [id, resource] of Object.entries(resources)) project.store.write(id, resource);
    return { project, state };
  }

  it.each(cloudEnvironments)("deletes or replaces no data or machine on %s, with mock providers", async (name) => {
    const { project, state } = await cloudProject(name);
    const kept = await expectDataKept(project, state, upgradesInPlace);
    expect(kept).toEqual(expect.arrayContaining(["ops100-data", "pgdata"]));
  });

  if (hasSameMachines) {
    it("is followed by an update that keeps a scale set's model, and configures its members in place", async () => {
      const { project, state } = await cloudProject("azure");
      const inputsOf = (type: string) =>
        plain([...project.store.all()].find(([, each]) => each.type.endsWith(`:${type}`))?.[1].inputs) as Record<
          string,
          unknown
        >;
      const before = inputsOf("VirtualMachineScaleSet").virtualMachineProfile;
      await importState(project, state);

      const { ok, output } = await project.run("up", "--yes", "--skip-preview");

      expect(ok, output.slice(-6000)).toBe(true);
      expect(inputsOf("VirtualMachineScaleSet").virtualMachineProfile).toEqual(before);
      expect(inputsOf("PoolConfig").hasEarlierModel).toBe(true);
      expect(JSON.stringify(inputsOf("PoolConfig").parts)).toMatch(/drover_revision:r[0-9a-f]{12}/);
    });
  }
});
