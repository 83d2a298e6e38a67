import { expect, it } from "vitest";
import { environmentOf } from "../../stacks/environment";
import { policyPack, updateArgs } from "./update-args";

const args = (config: Record<string, string>) => updateArgs(environmentOf("cluster", config)).slice(5);
const looking = ["--policy-pack", policyPack];

it("looks first on a cloud, not in Docker, unless the environment says so", () => {
  expect(args({ "drover:cloud": "azure" })).toEqual(looking);
  expect(args({ "drover:cloud": "openstack" })).toEqual(looking);
  expect(args({})).toEqual(["--skip-preview"]);
  expect(args({ "drover:policy": '{"previewFirst":true}' })).toEqual(looking);
});

it("workers are left when every slave holds one", () => {
  expect(updateArgs(environmentOf("cluster", { "drover:slaves": "40" }))).toContain("--parallel=72");
});
