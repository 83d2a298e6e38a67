import { expect, it, vi } from "vitest";
import { parse } from "yaml";
import { environments } from "../environments";
import { program } from "../program";
import { workflowFile } from "./workflow";

vi.mock("../environments", { spy: true });

type Step = { run?: string; if?: string; env?: Record<string, string> };
type Job = { env?: Record<string, string>; steps: Step[] };
const jobsFor = (environment: string): Record<string, Job> => parse(workflowFile(environment).text).jobs;

it("passes the preview the secrets of its backend and its cloud", () => {
  vi.stubEnv("PULUMI_BACKEND_URL", "s3://state");
  const variables = jobsFor("azure").preview?.steps.at(-1)?.env;
  vi.unstubAllEnvs();
  expect(variables?.DROVER_ENV).toBe("azure");
  for (const name of ["PULUMI_CONFIG_PASSPHRASE", "AWS_SECRET_ACCESS_KEY", "ARM_CLIENT_SECRET"]) {
    expect(variables?.[name]).toBe(`\${{ secrets.${name} }}`);
  }
});

it("always destroys the test cluster, which is never the previewed environment's", () => {
  const job = jobsFor("local")["test-cluster"];
  expect(job?.env).toEqual({ DROVER_ENV: "ci", PULUMI_BACKEND_URL: "file://.drover/backend" });
  expect(job?.steps.at(-1)).toEqual({ if: "always()", run: "npx --no -- drover down --yes" });
});

it("creates a test environment if the project has no `ci`, and uses only commands that exist", () => {
  vi.mocked(environments).mockReturnValueOnce(["local"]);
  const used = [...workflowFile("local").text.matchAll(/-- drover (\w+)/g)].map(([, name]) => name);
  expect(used).toEqual(["preview", "init", "up", "verify", "diagnose", "down"]);
  expect(program().commands.map((command) => command.name())).toEqual(expect.arrayContaining(used));
});
