import { describe, expect, it } from "vitest";
import { updateArgs } from "../../cli/pulumi/update-args";
import { environmentFrom, shipped } from "./support/environment";
import { testProject } from "./support/test-project";

const scaleSet = "azure-native:compute:VirtualMachineScaleSet";

describe("Azure, with the real CLI and the policy pack", async () => {
  const config = shipped("azure-test");
  const project = await testProject("azure-test", config);
  /** The command that `drover up` runs. */
  const up = updateArgs(environmentFrom("azure-test", config));

  it("completes after a failed update, with no policy violation", async () => {
    project.store.setFaults({ "pool-slave": { operation: "create", fail: "SkuNotAvailable" } });
    const failed = await project.run("up", "--yes", "--skip-preview");
    expect(failed.output).toContain("SkuNotAvailable");
    project.store.setFaults({});
    const second = await project.run(...up);
    expect(second.output).toContain(" drover@v");
    expect(second.output).not.toMatch(/\[(advisory|mandatory)\](?! +(alerts|backups) )/);
    expect(second.ok).toBe(true);
    expect(project.resourceNames(scaleSet)).toEqual(["pool-slave"]);
  });

  it("assigns the slaves' role as soon as the core machines exist, because Azure takes minutes to propagate it", async () => {
    const { output } = await project.run("stack", "export");
    const { deployment } = JSON.parse(output) as {
      deployment: { resources: { urn: string; dependencies?: string[] }[] };
    };
    const grant = deployment.resources.find(({ urn }) => urn.endsWith("RoleAssignment::slaves-volumes"));
    expect(grant?.dependencies).toContainEqual(expect.stringMatching(/VirtualMachine::ops100$/));
  });

  it("`drover up` does not replace a data disk by mistake", async () => {
    const before = project.store.all();
    project.configure({ ...config, "drover:core": { ops100: { id: 1, zone: "2" } } });
    const refused = await project.run(...up);
    expect(refused.ok).toBe(false);
    expect(refused.output).toMatch(/disk:ops100: the data disk of ops100.*replaced, because zones changed/);
    expect(project.store.all()).toEqual(before);
  });

  it("scaling changes one number of one scale set", async () => {
    const before = [...project.store.all()].filter(([, { type }]) => type !== scaleSet && !type.startsWith("drover"));
    project.configure({ ...config, "drover:slaves": 5 });
    expect((await project.run(...up)).ok).toBe(true);
    const all = project.store.all();
    const [pool] = [...all.values()].filter(({ type }) => type === scaleSet);
    expect(pool?.inputs.sku).toMatchObject({ capacity: 5 });
    for (const [id, kept] of before) expect(all.get(id)).toEqual(kept);
  });

  it("recreates a deleted scale set after a refresh", async () => {
    const [lost = ""] = [...project.store.all()].find(([, { type }]) => type === scaleSet) ?? [];
    project.store.remove(lost);
    expect((await project.run(...up, "--refresh")).ok).toBe(true);
    expect(project.resourceNames(scaleSet)).toEqual(["pool-slave"]);
    expect(project.store.read(lost)).toBeUndefined();
  });

  it("destroys a test cluster with one command, also after a failure", async () => {
    project.store.setFaults({ "pool-slave": { operation: "delete", fail: "OperationNotAllowed" } });
    const stuck = await project.run("destroy", "--yes", "--skip-preview");
    expect(stuck.ok).toBe(false);
    expect(stuck.output).toContain("OperationNotAllowed");
    project.store.setFaults({});
    const gone = await project.run("destroy", "--yes", "--skip-preview");
    expect(gone.ok).toBe(true);
    // Resources inside a machine are deleted with it.
    expect(project.resourceNames("azure-native:")).toEqual([]);
  });
});
