import { describe, expect, it } from "vitest";
import { rotationIn } from "../../cli/rotation/progress";
import { shipped } from "./support/environment";
import { testProject } from "./support/test-project";

describe.each(["azure-test", "openstack"])("a rotation on %s", async (stack) => {
  const project = await testProject(stack, shipped(stack));
  const up = (...more: string[]) => project.run("up", "--yes", "--skip-preview", ...more);
  const machines = () => [...project.store.all()].filter(([, { type }]) => /:(Instance|VirtualMachine)$/.test(type));
  const progress = async () => rotationIn(JSON.parse((await project.run("stack", "export")).output));

  it("replaces no machine, is incomplete while one is skipped, and gives a new machine the new key", async () => {
    expect(await up()).toMatchObject({ ok: true });
    const before = new Set(machines().map(([id]) => id));
    project.configure({ ...shipped(stack), "drover:rotation": 1 });
    project.store.setFaults({ "bastion-config": { operation: "update", fail: "no route" } });
    expect((await up("--continue-on-error")).output).toContain("no route");
    expect(await progress()).toEqual({ step: 1, isDone: false });

    project.store.setFaults({});
    expect(await up("--replace", "**Instance::ops100", "--replace", "**VirtualMachine::ops100")).toMatchObject({
      ok: true,
    });
    expect(await progress()).toEqual({ step: 1, isDone: true });
    const made = machines().flatMap(([id, kept]) => (before.has(id) ? [] : kept));
    expect(made.map(({ name }) => name)).toEqual(["ops100"]);
    const { userData, osProfile } = Object(made[0]?.inputs);
    expect(Buffer.from(userData ?? osProfile.customData, "base64").toString()).toContain("step-1");
  });
});
