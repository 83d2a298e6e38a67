import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { pulumi, run, succeeded } from "../../test/cluster/support/cli";
import { configFile } from "../pulumi/stack";

const stack = "selftest-declare";

const secret = async (path: string): Promise<string> =>
  (await succeeded(pulumi(["config", "get", "--path", `drover:apps.${path}`, "-s", stack]))).stdout.trim();

it("install --declare generates a secret once, encrypts it, and gives it to the jobs that need it", async () => {
  writeFileSync(configFile(stack), "config:\n  drover:cloud: docker\n");
  onTestFinished(async () => {
    await pulumi(["stack", "rm", "--yes", stack]);
    rmSync(configFile(stack), { force: true });
  });
  const declare = (name: string) => succeeded(run("./drover", ["install", name, "--declare", "-e", stack]));
  await declare("chronos-jobs");
  const password = await secret("postgis.secrets.POSTGRES_PASSWORD");
  expect(password).toMatch(/^[\da-f]{48}$/);
  expect(await secret("postgis-backup.secrets.PGPASSWORD")).toBe(password);
  expect(readFileSync(configFile(stack), "utf8")).not.toContain(password);
  await declare("postgis");
  expect(await secret("postgis.secrets.POSTGRES_PASSWORD")).toBe(password);
});
