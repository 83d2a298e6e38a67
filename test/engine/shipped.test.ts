import { expect, it } from "vitest";
import { shipped } from "./support/environment";
import { testProject } from "./support/test-project";

// The life cycle tests cover openstack and azure-test.
it.each(["local", "ci", "azure"])("the shipped environment %s violates no policy", async (stack) => {
  const project = await testProject(stack, shipped(stack));
  const { ok, output } = await project.run("preview", "--policy-pack", "policy");
  expect(output).toContain(" drover@v");
  expect(output).not.toMatch(/\[(advisory|mandatory)\](?! +(alerts|backups) )/);
  expect(ok, output).toBe(true);
});
