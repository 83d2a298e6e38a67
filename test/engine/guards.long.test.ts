import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { MockState } from "../../plugins/drover/test/mock-cluster";
import { type Config, environmentFrom, shipped, withPolicy } from "./support/environment";
import type { Project, Run } from "./support/project";
import { useProvider } from "./support/provider";
import { testProject } from "./support/test-project";

const setCluster = (project: Project, state: MockState): void =>
  writeFileSync(join(project.folder, "cluster.json"), JSON.stringify(state));

/** The whole program with the real guards, run by the plain Pulumi CLI. */
async function guardedProject(stack: string, config: Config): Promise<Project> {
  const project = await testProject(stack, config);
  await useProvider(project, join(__dirname, "guards", "provider.ts"));
  setCluster(project, { slaves: [] });
  return project;
}

const up = (project: Project, ...args: string[]): Promise<Run> => project.run("up", "--yes", "--skip-preview", ...args);
const destroy = (project: Project, ...args: string[]): Promise<Run> =>
  project.run("destroy", "--yes", "--skip-preview", ...args);

async function expectSuccess(run: Promise<Run>): Promise<void> {
  const { ok, output } = await run;
  expect(ok, output).toBe(true);
}

/** Expects a refusal that leaves the cloud's resources of a type as they are. */
async function expectRefusal(project: Project, type: string, run: () => Promise<Run>, message: RegExp): Promise<void> {
  const resources = () => [...project.store.all()].filter(([, kept]) => kept.type.endsWith(type));
  const before = resources();
  const { ok, output } = await run();
  expect(output).toMatch(message);
  expect(ok).toBe(false);
  expect(before).not.toEqual([]);
  expect(resources()).toEqual(before);
}

describe("machines in Docker", async () => {
  const core = { ops100: { id: 1 }, ops110: { id: 2 }, ops120: { id: 3 } };
  const config = { ...shipped("ci"), "drover:core": core };
  const project = await guardedProject("ci", config);
  const environment = environmentFrom("ci", config);
  const slaves = environment.slaves.map((slave) => ({ ...slave, volumes: ["db#data#1"], isRegistered: false }));
  const down = environment.core.slice(2).map(({ address }) => address);
  const [slave, zooKeeper] = ["**:Container::slave-000", "**:Container::zookeeper-ops100"];
  const volumeRefusal = /"data" of app \/db.*--delete-data slave:slave-000/;
  const quorumRefusal = /ops100 without losing quorum.*ZooKeeper on ops120/;

  it("creates the cluster", () => expectSuccess(up(project)));

  it.each([
    ["a slave's volume", "--replace", ["--replace", slave], volumeRefusal],
    ["a slave's volume", "--target", ["--target-replace", slave], volumeRefusal],
    ["a slave's volume", "--target-dependents", ["--target-replace", slave, "--target-dependents"], volumeRefusal],
    ["ZooKeeper's quorum", "--replace", ["--replace", zooKeeper], quorumRefusal],
    ["ZooKeeper's quorum", "--target", ["--target-replace", zooKeeper], quorumRefusal],
    [
      "ZooKeeper's quorum",
      "--target-dependents",
      ["--target-replace", zooKeeper, "--target-dependents"],
      quorumRefusal,
    ],
    ["the core's quorum", "--target", ["--target-replace", "**:Container::ops100"], quorumRefusal],
  ])("protects %s under %s", async (_, __, args, message) => {
    setCluster(project, { slaves, down });
    await expectRefusal(project, ":Container", () => up(project, ...args), message);
  });

  it("protects a slave's volume under a targeted destroy", async () => {
    const run = () => destroy(project, "--target", slave, "--target-dependents");
    await expectRefusal(project, ":Container", run, volumeRefusal);
  });

  it("does not ask a guard again that an interrupted update has already deleted", async () => {
    const file = join(project.folder, "state.json");
    await expectSuccess(project.run("stack", "export", "--file", file));
    const state = JSON.parse(readFileSync(file, "utf8"));
    const deleted = /(Drain::slave-000-drain|Gate::zookeeper-ops100|QuorumGuard::quorum-ops100)$/;
    const guards = state.deployment.resources.filter(({ urn }: { urn: string }) => deleted.test(urn));
    expect(guards).toHaveLength(3);
    for (const guard of guards) guard.pendingReplacement = true;
    writeFileSync(file, JSON.stringify(state));
    await expectSuccess(project.run("stack", "import", "--file", file));

    // Each of them would refuse in this cluster.
    setCluster(project, { slaves, down });
    await expectSuccess(up(project));
  });

  it("recreates a named slave under --target", async () => {
    project.configure(withPolicy(config, { deleteData: ["slave:slave-000"] }));
    await expectSuccess(up(project, "--target-replace", slave));
  });

  it("destroys the cluster although it has volumes and a core machine is down", () => expectSuccess(destroy(project)));
});

describe("scale sets on Azure", async () => {
  const pools = { big: { number: 2, first: 50 } };
  const base = shipped("azure-test");
  const config = { ...base, "drover:pools": pools };
  const project = await guardedProject("azure-test", config);
  const slaves = [{ hostname: "big-000001", address: "10.0.0.1", volumes: ["db#data#1"], isRegistered: true }];
  const withBig = (changes: object): Config => ({ ...config, "drover:pools": { big: { ...pools.big, ...changes } } });
  const scaleSet = "**:VirtualMachineScaleSet::pool-big";

  it("creates the cluster", () => expectSuccess(up(project)));

  it.each([
    ["a scale-in", withBig({ number: 1 }), []],
    ["a targeted scale-in", withBig({ number: 1 }), ["--target", scaleSet]],
    ["a new model", { ...config, "drover:aptMirror": "http://mirror.example/debian" }, []],
    ["the pool's removal", base, []],
  ])("protects a member's volume from %s", async (_, changed, args) => {
    setCluster(project, { slaves });
    project.configure(changed);
    const message = /"data" of app \/db.*--delete-data pool:big/;
    await expectRefusal(project, ":VirtualMachineScaleSet", () => up(project, ...args), message);
  });

  it("protects a member's volume from --replace", async () => {
    project.configure(config);
    const run = () => up(project, "--replace", scaleSet);
    await expectRefusal(project, ":VirtualMachineScaleSet", run, /--delete-data pool:big/);
  });

  it("gives the pool a new attribute, because its members stay", async () => {
    project.configure(withBig({ attributes: { rack: "b" } }));
    await expectSuccess(up(project));
  });

  it("scales the pool out, and another pool in", async () => {
    project.configure({ ...withBig({ number: 3 }), "drover:slaves": 1 });
    await expectSuccess(up(project));
  });

  it("scales a named pool in", async () => {
    project.configure(withPolicy(withBig({ number: 1 }), { deleteData: ["pool:big"] }));
    await expectSuccess(up(project));
  });

  it("destroys the cluster although it has volumes", () => expectSuccess(destroy(project)));
});
