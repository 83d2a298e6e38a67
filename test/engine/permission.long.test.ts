import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { withDeleteData } from "../../cli/pulumi/delete-data";
import { shipped, withPolicy } from "./support/environment";
import { Project } from "./support/project";
import { useProvider } from "./support/provider";

it("gives a delete the permission of the current run, and never that of an earlier one", async () => {
  const project = await Project.make("ci", shipped("ci"), join(__dirname, "permission", "program.ts"));
  onTestFinished(() => project.remove());
  await useProvider(project, join(__dirname, "permission", "provider.ts"));
  const urn = "urn:pulumi:ci::drover::drover:index:Probe::data";
  const up = (...args: string[]) => project.run("up", "--yes", "--skip-preview", ...args);
  const replace = ["--target", urn, "--replace", urn];
  const refusal = (kind: string) => ({ ok: false, output: expect.stringContaining(`not permitted in this ${kind}`) });
  expect(await up()).toMatchObject({ ok: true });

  const file = join(project.folder, "stacks", "Pulumi.ci.yaml");
  expect(await withDeleteData("ci", file, ["volume:data"], (args) => up(...replace, ...args))).toMatchObject({
    ok: true,
  });
  expect(await project.run("destroy", "--yes", "--skip-preview", "--target", urn)).toMatchObject(refusal("destroy"));
  expect(await up(...replace)).toMatchObject(refusal("update"));

  project.configure(withPolicy(shipped("ci"), { deleteData: ["volume:data"] }));
  expect(await up("--expect-no-changes")).toMatchObject({ ok: true });
  expect(await up(...replace, "--refresh")).toMatchObject({ ok: true });
});
