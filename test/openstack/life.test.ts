import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { findOpenStackCredentials } from "../../cli/init/openstack/credentials";
import { ports, securityRules } from "../../cli/init/openstack/needs";
import { logIn } from "../../cli/init/openstack/session";
import { withoutMachine } from "../../cli/pulumi/recovery";
import { type State, withoutResources } from "../../cli/pulumi/state";
import { volumeCredentialName } from "../../components/clouds/openstack/volume-access";
import { ensure, until } from "../cluster/support/until";
import { type Config, environmentFrom, shipped } from "../engine/support/environment";
import { testProject } from "../engine/support/test-project";
import { account, asOperator } from "./support/control-plane";
import { type Item, inventory } from "./support/inventory";
import { pluginOrSkip } from "./support/plugin";

const owner = { ...account, OS_USERNAME: "life", OS_PROJECT_NAME: "life", OS_DOMAIN_NAME: "Default" };
const production = shipped("openstack");
const config = {
  ...production,
  "drover:purpose": "test",
  "drover:openstack": { ...(production["drover:openstack"] as Config), cloud: undefined },
  "drover:blockVolumes": { pgdata: { sizeGb: 20 } },
};
const environment = environmentFrom("life", config);
const up = ["up", "--yes", "--skip-preview"];

const without = (items: Item[], others: Item[]) => items.filter(({ id }) => !others.some((other) => other.id === id));
const names = (items: Item[], wanted: string) =>
  items.flatMap(({ kind, name }) => (kind === wanted ? [name?.replace("drover-life-", "")] : [])).sort();
/** Boot volumes have no name, and are deleted with their machines. */
const named = (items: Item[]) => items.flatMap(({ name }) => name || []);

/** Each test builds on the previous one. No machine boots, so the Docker and Drover providers are mocks. */
describe("the whole program with Pulumi's OpenStack plugin", { timeout: 900_000 }, async () => {
  const plugin = await pluginOrSkip(environment);
  const project = await testProject("life", config);
  if (plugin) project.usePlugin(plugin, owner);
  const atFirst = await inventory(owner);

  /** Runs Pulumi, and returns the resources that were added and removed. */
  async function pulumi(...words: string[]) {
    const before = await inventory(owner);
    const { ok, output, seconds } = await project.run(...words);
    expect(ok, output).toBe(true);
    const summary = /^Resources:\n((?: .*\n)+)/m.exec(output)?.[1]?.trim().replace(/\n +/g, ", ");
    console.log(`pulumi ${words.join(" ")}: ${summary} (${seconds.toFixed(0)} s)`);
    const after = await inventory(owner);
    return { output, made: without(after, before), gone: without(before, after) };
  }

  it("a preview passes the policies and creates nothing", async () => {
    const { output, made } = await pulumi("preview", "--policy-pack", "policy");
    expect(output).toContain(" drover@v");
    expect(made).toEqual([]);
  });

  it("up creates the machines, and uses the network quota that `init` predicts", async () => {
    const { made } = await pulumi(...up);
    expect(names(made, "servers").join(" ")).toBe("bastion ops100 ops110 ops120 slave-000 slave-001 slave-002");
    expect(names(made, "loadbalancers")).toEqual(["front-door"]);
    expect(names(made, "security_group_rules")).toHaveLength(securityRules(environment));
    // This cloud has no DHCP.
    expect(names(made, "ports")).toHaveLength(ports(environment) - 1);
  });

  it("adding a slave changes no other machine", async () => {
    project.configure({ ...config, "drover:slaves": 4 });
    const { made, gone } = await pulumi(...up);
    expect([named(made), gone]).toEqual([["drover-life-slave-003"], []]);
  });

  it("after a refresh there is nothing to do", async () => {
    await pulumi("refresh", "--yes", "--skip-preview");
    await pulumi("preview", "--expect-no-changes");
  });

  it("the plugin also finds Cinder under its earlier service type", async () => {
    const setType = (type: string) =>
      asOperator(`cloud.identity.update_service(cloud.identity.find_service('block-storage'), type='${type}')`);
    await setType("volumev3");
    onTestFinished(async () => void (await setType("block-storage")));
    await pulumi("refresh", "--yes", "--skip-preview", "--expect-no-changes", "--target", "**Volume::ops100-data");
  });

  it("a core machine is replaced, and keeps its port and its data", async () => {
    const { made, gone } = await pulumi(...up, "--target-replace", "**Instance::ops110", "--target-dependents");
    expect([named(made), named(gone)]).toEqual([["drover-life-ops110"], ["drover-life-ops110"]]);
  });

  it("a lost core machine comes back with its services, as docs/operations.md says", async () => {
    const lost = (await inventory(owner)).find(({ kind, name }) => kind === "servers" && name.endsWith("ops120"));
    // As its owner: Barbican does not let another project delete the key of its boot volume, which would then remain.
    const session = await logIn(findOpenStackCredentials(undefined, owner));
    const server = `${session.endpoint("compute")}/servers/${lost?.id}`;
    await session.call("DELETE", server);
    await until("the deletion", 120, async () => (await session.call("GET", server)).status === 404 || undefined);
    const refreshed = await pulumi("refresh", "--yes", "--skip-preview", "--exclude", "**CoreService**");
    expect(refreshed.output).not.toMatch(/zookeeper-ops120 refreshing/);
    // `drover up` does this before the update.
    const state = JSON.parse((await project.run("stack", "export")).output) as State;
    const file = join(project.folder, "state.json");
    writeFileSync(file, JSON.stringify(withoutResources(state, new Set(withoutMachine(state)))));
    expect(await project.run("stack", "import", "--file", file)).toMatchObject({ ok: true });

    const { output, made, gone } = await pulumi(...up);
    expect([named(made), gone]).toEqual([["drover-life-ops120"], []]);
    expect(output).toMatch(/Container zookeeper-ops120 created \(/);
  });

  it("a rotation creates a new volume credential, and deletes the old one in its last step", async () => {
    const credential = `drover-life-${volumeCredentialName(true)}`;
    const steps: string[][][] = [];
    for (const step of [1, 2, 3]) {
      project.configure({ ...config, "drover:slaves": 4, "drover:rotation": step });
      const { made, gone } = await pulumi(...up);
      steps.push([named(made), named(gone)]);
    }
    expect(steps).toEqual([
      [[`${credential}-1`], []],
      [[], []],
      [[], [credential]],
    ]);
  });

  it("destroy leaves nothing", async () => {
    await pulumi("destroy", "--yes", "--skip-preview");
    // Cinder deletes a boot volume after its machine is gone.
    await until("an empty project", 60, async () => {
      const left = without(await inventory(owner), atFirst);
      ensure(left.length === 0, left);
      return true;
    });
  });
});
