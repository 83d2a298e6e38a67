import { describe, expect, it } from "vitest";
import { protectedIn } from "../../cli/pulumi/state";
import { updateArgs } from "../../cli/pulumi/update-args";
import { environmentFrom, shipped, withPolicy } from "./support/environment";
import { testProject } from "./support/test-project";

const instance = "openstack:compute/instance:Instance";
const core = ["bastion", "ops100", "ops110", "ops120"];
/** The resources that production retains. A declared block volume is two resources. */
const data = ["ops100-data", "ops110-data", "ops120-data", "pgdata", "volume-pgdata"];

/** The life cycle of a cluster on OpenStack. Each test builds on the previous one. */
describe("OpenStack, with the real CLI and the policy pack", async () => {
  const volumes = { pgdata: { sizeGb: 20 }, scratch: { sizeGb: 5, protect: false } };
  const config = { ...shipped("openstack"), "drover:blockVolumes": volumes };
  const project = await testProject("openstack", config);
  const withSlaves = (slaves: number) => ({ ...config, "drover:slaves": slaves });
  const machines = shipped("openstack")["drover:machines"] as Record<string, object>;
  const withLargerSlaves = (slaves: number) => ({
    ...withSlaves(slaves),
    "drover:machines": { ...machines, slave: { ...machines.slave, size: "larger" } },
  });
  const ids = () =>
    new Map([...project.store.all()].flatMap(([id, { type, name }]) => (type === instance ? [[name, id]] : [])));
  /** The command that `drover up` runs. */
  const up = updateArgs(environmentFrom("openstack", config));

  it("a failure stops the update, and the next update resumes", async () => {
    project.store.setFaults({ "slave-001": { operation: "create", fail: "No valid host was found", delayMs: 100 } });
    const failed = await project.run("up", "--yes", "--skip-preview");
    expect(failed.ok).toBe(false);
    expect(failed.output).toContain("No valid host was found");
    expect(project.resourceNames(instance)).not.toContain("slave-001");
    const before = [...project.store.all()].filter(([, { type, name }]) => type === instance && name.startsWith("ops"));

    project.store.setFaults({});
    const second = await project.run(...up);
    expect(second.output).toContain(" drover@v");
    expect(second.output).not.toMatch(/\[(advisory|mandatory)\](?! +(alerts|backups) )/);
    expect(second.ok).toBe(true);
    expect(project.resourceNames(instance)).toEqual([...core, "slave-000", "slave-001", "slave-002"]);
    // Resources from before the failure are not recreated.
    for (const [id] of before) expect(project.store.read(id)).toBeDefined();
  });

  it("replaces a core machine with its services, in the current size, and nothing else", async () => {
    const before = project.store.all();
    project.configure({ ...config, "drover:machines": { ...machines, core: { ...machines.core, size: "larger" } } });
    const renew = ["--replace", "**Instance::ops110"];
    expect((await project.run("up", "--yes", "--skip-preview", ...renew)).ok).toBe(true);
    const made = [...project.store.all()].filter(([id]) => !before.has(id)).map(([, { name }]) => name);
    const gone = [...before].filter(([id]) => project.store.read(id) === undefined).map(([, { name }]) => name);
    expect(made).toEqual(expect.arrayContaining(["ops110", "zookeeper-ops110", "mesos-master-ops110"]));
    expect(made.sort()).toEqual(gone.sort());
    expect(made.filter((name) => !name.endsWith("ops110"))).toEqual([]);
    const larger = [...project.store.all().values()].filter(({ inputs }) => inputs.flavorName === "larger");
    expect(larger.map(({ name }) => name)).toEqual(["ops110"]);
  });

  it("adding a slave creates one instance, its configuration and its drain", async () => {
    project.configure(withSlaves(4));
    const { ok, output } = await project.run("preview", "--suppress-progress");
    expect(ok, output).toBe(true);
    const steps = output.match(/^ [+~-]+ .*$/gm)?.filter((line) => !line.includes("pulumi:pulumi:Stack")) ?? [];
    const changes = steps.filter((line) => / (create|delete|replace|update)/.test(line));
    expect(changes.map((line) => line.trim().replace(/ +/g, " ")).sort()).toEqual([
      "+ drover:index:Drain slave-003-drain create",
      "+ drover:index:MachineConfig slave-003-config create",
      "+ openstack:compute:Instance slave-003 create",
      expect.stringMatching(/^~ drover:index:ClusterReady ready update/),
      ...Array(3).fill(expect.stringMatching(/^~ drover:index:MachineConfig ops1\d0-config update/)),
      expect.stringMatching(/^~ drover:index:MachinesTidy tidy update/),
      expect.stringMatching(/^~ drover:index:RollingUpdate slaves update/),
      expect.stringMatching(/^~ drover:index:Settings settings update/),
    ]);
  });

  it.each([
    ["`drover up`", up, /\[mandatory\] +removals/],
    ["plain `pulumi up`", ["up", "--yes"], /violates mandatory policies:\s+- removals: /],
  ])("%s does not remove most slaves by mistake", async (_, command, report) => {
    const before = project.store.all();
    project.configure(withSlaves(1));
    const refused = await project.run(...command);
    expect(refused.output).toMatch(report);
    expect(refused.output.match(/2 of 3 slaves would be removed, more than 50 %/g)).toHaveLength(1);
    expect(refused.ok).toBe(false);
    expect(project.store.all()).toEqual(before);
  });

  it("new settings, including those in user data, update the configurations and replace no machine", async () => {
    const before = ids();
    const settings = {
      "drover:slave": { attributes: { changed: "yes" } },
      "drover:aptMirror": "http://mirror.example/debian",
    };
    project.configure({ ...config, ...settings });
    expect(await project.run("up", "--yes", "--skip-preview")).toMatchObject({ ok: true });
    expect(ids()).toEqual(before);
    const changed = [...project.store.all().values()].filter(({ inputs }) =>
      JSON.stringify(inputs).includes("changed:yes"),
    );
    expect(changed.map(({ name }) => name).sort()).toEqual([
      "slave-000-config",
      "slave-001-config",
      "slave-002-config",
    ]);
  });

  it("the policy pack checks the containers in a slave's configuration", async () => {
    project.configure({ ...config, "drover:images": { volumes: "example.org/volumes:latest" } });
    const { ok, output } = await project.run("preview", "--policy-pack", "policy");
    expect(output).toContain("image example.org/volumes:latest of slave-000-config is not pinned");
    expect(ok).toBe(false);
  });

  it("a new size replaces each slave after its drain, and keeps one that cannot be drained", async () => {
    const before = ids();
    project.store.setFaults({
      "slave-001-drain": {
        operation: "delete",
        fail: "slave-000 is not back",
        afterDeletionOf: before.get("slave-000"),
      },
    });
    project.configure(withLargerSlaves(3));
    const failed = await project.run("up", "--yes", "--skip-preview");
    expect(failed.output).toContain("slave-000 is not back");
    expect(ids().get("slave-000")).not.toBe(before.get("slave-000"));
    expect(ids().get("slave-001")).toBe(before.get("slave-001"));

    project.store.setFaults({});
    expect((await project.run("up", "--yes", "--skip-preview")).ok).toBe(true);
    const after = ids();
    expect([...after.keys()].sort()).toEqual([...before.keys()].sort());
    const again = [...after].filter(([name, id]) => before.get(name) !== id).map(([name]) => name);
    expect(again.sort()).toEqual(["slave-000", "slave-001", "slave-002"]);
  });

  it("keeps a slave that cannot be drained", async () => {
    project.store.setFaults({ "slave-002-drain": { operation: "delete", fail: "no Mesos master leads" } });
    project.configure(withLargerSlaves(2));
    const failed = await project.run("up", "--yes", "--skip-preview");
    expect(failed.output).toContain("no Mesos master leads");
    expect(project.resourceNames(instance)).toContain("slave-002");
    project.store.setFaults({});
  });

  it("removes slaves once confirmed, and recreates a lost one", async () => {
    const [lost = ""] =
      [...project.store.all()].find(([, { name, type }]) => type === instance && name === "slave-000") ?? [];
    project.store.remove(lost);
    project.configure(withPolicy(withLargerSlaves(1), { confirmRemoval: true }));
    expect((await project.run(...up, "--refresh")).ok).toBe(true);
    expect(project.resourceNames(instance)).toEqual([...core, "slave-000"]);
    expect(project.store.read(lost)).toBeUndefined();
  });

  it("destroy stops at production data; once unprotected, it resumes after a failure and retains the data", async () => {
    const before = project.store.all();
    const refused = await project.run("destroy", "--yes");
    expect(refused.ok).toBe(false);
    expect(refused.output).toContain("ops100-data");
    expect(project.store.all()).toEqual(before);

    const locked = async () => protectedIn(JSON.parse((await project.run("stack", "export")).output)).sort();
    expect(await locked()).toEqual(data);
    await project.run("state", "unprotect", "--all", "--yes");
    expect(await locked()).toEqual([]);
    project.store.setFaults({ network: { operation: "delete", fail: "network is in use" } });
    const stuck = await project.run("destroy", "--yes", "--skip-preview");
    expect(stuck.ok).toBe(false);
    expect(stuck.output).toContain("network is in use");

    // No slave is left for tasks to move to.
    project.store.setFaults({ "slave-000-drain": { operation: "delete", fail: "drained in vain" } });
    const gone = await project.run("destroy", "--yes", "--skip-preview");
    expect(gone.output).not.toContain("error:");
    expect(gone.ok).toBe(true);
    // Resources inside a machine are deleted with it, and the declaration exists only in the state.
    expect(project.resourceNames("openstack:")).toEqual(data.filter((name) => name !== "pgdata"));
  });
});
