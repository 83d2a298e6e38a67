import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { root } from "../../cli/host/paths";
import { type Config, shipped, withPolicy } from "./support/environment";
import { useProvider } from "./support/provider";
import { testProject } from "./support/test-project";

const config = {
  ...withPolicy(shipped("openstack"), { previewFirst: false }),
  "drover:purpose": "test",
  "drover:core": { ops100: { id: 1, zone: "az1" } },
  "drover:slaves": 1,
  "drover:pools": { big: { number: 1, first: 1 } },
  "drover:monitoring": false,
  "drover:backup": { repository: "s3:host/bucket", password: "former-backup-password" },
};

const project = await testProject("shop", config);

beforeAll(async () => {
  await useProvider(project, join(root, "test", "engine", "machine-plan", "provider.ts"));
  const up = await project.run("up", "--yes", "--skip-preview");
  expect(up.ok, up.output).toBe(true);
  await useProvider(project, join(root, "plugins", "drover", "main.ts"));
});

/** The lines about machines that plain `pulumi preview` prints with the real provider. */
async function previewed(changes: Config): Promise<string[]> {
  project.configure({ ...config, ...changes });
  const { ok, output } = await project.run("preview");
  expect(ok, output).toBe(true);
  expect(output).not.toContain("backup-password");
  return (output.slice(output.indexOf("Diagnostics:")).match(/(?<=^ {4})(ops|slave-|bastion).*/gm) ?? []).sort();
}

it("a preview says what happens to each machine and why, without a secret's value", async () => {
  const lines = await previewed({
    "drover:limits": { marathon: { memoryMb: 2048 }, haproxy: { memoryMb: 777 } },
    "drover:pools": { big: { number: 1, first: 1, zones: ["az2"] } },
    "drover:backup": { repository: "s3:host/bucket", password: "new-backup-password" },
  });
  expect(lines).toEqual([
    "ops100: adjust haproxy (limits.haproxy)",
    "ops100: restart backup (backup.password)",
    "ops100: restart marathon (limits.marathon)",
    "slave-000: restart haproxy (limits.haproxy)",
    "slave-001: replace (pools.big.zones)",
  ]);
});

it("a preview that does not know the cluster's new certificate gives the documented effect", async () => {
  const lines = await previewed({ "drover:domain": "shop.example" });
  expect(lines, lines.join("\n")).toContain("ops100: restart edge (domain)");
  expect(lines).toContainEqual(expect.stringMatching(/^slave-000: .*restart edge.* \(domain\)$/));
  expect(lines.filter((line) => /zookeeper|replace|release/.test(line))).toEqual([]);
});
