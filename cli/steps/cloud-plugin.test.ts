import { readFileSync } from "node:fs";
import { expect, it, vi } from "vitest";
import { peerDependencies } from "../../package.json";
import { environmentIn } from "../config/environment";
import { cloudSdkInstallation } from "./cloud-plugin";

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  return { ...fs, existsSync: (path: string) => !path.includes("@pulumi") && fs.existsSync(path) };
});

it("names the SDK's version that the package accepts, also when the environment uses a newer plugin", () => {
  const shipped = environmentIn("openstack", readFileSync("stacks/Pulumi.openstack.yaml", "utf8"));
  const environment = { ...shipped, openstack: shipped.openstack && { ...shipped.openstack, pluginVersion: "5.4.1" } };
  expect(cloudSdkInstallation(environment)).toBe(
    `npm install --save-exact @pulumi/openstack@${peerDependencies["@pulumi/openstack"]}`,
  );
});
