import { join } from "node:path";
import { expect, it } from "vitest";
import { buildPlugin } from "../../cli/steps/docker-plugin";
import { shipped } from "./support/environment";
import { testProject } from "./support/test-project";

it("previews a cloud's images with a real Docker plugin and no Docker engine", async () => {
  const project = await testProject("azure-test", shipped("azure-test"));
  project.usePlugin(await buildPlugin(join(project.folder, "plugin")), { DOCKER_HOST: "unix:///nonexistent" });
  const { ok, output } = await project.run("preview");
  expect(ok, output).toBe(true);
  expect(output).toMatch(/docker:index:Image \S*image-marathon create/);
});
