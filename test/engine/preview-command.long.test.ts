import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { shipped } from "./support/environment";
import { useProgram } from "./support/own-program";
import { testProject } from "./support/test-project";

// The command runs in a project with a program of its own, on the real Pulumi CLI and mock providers.
const stack = "openstack";
const project = await testProject(stack, shipped(stack));
const path = (...parts: string[]) => join(project.folder, ...parts);

let printed = "";
vi.resetModules();
vi.doMock("../../cli/host/paths", async (original) => ({
  ...(await original<object>()),
  ...{ root: project.folder, isCheckout: false, stateDir: path(".drover") },
  ...{ backendDir: path("backend"), pulumiHome: path("home") },
}));
vi.doMock("../../cli/setup");
// Captures what Pulumi would print to the terminal.
vi.doMock("../../cli/terminal/run", () => ({
  async runPulumi(args: string[]) {
    const { pulumi } = await import("../../cli/pulumi/stack");
    const result = await pulumi(args, { timeoutMs: 200_000 }).catch((error: { output: string }) => error);
    printed += typeof result === "string" ? result : result.output;
    return typeof result === "string" ? 0 : 1;
  },
}));
vi.stubEnv("PATH", `${path("bin")}:${process.env.PATH}`);
vi.stubEnv("PULUMI_BACKEND_URL", `file://${path("backend")}?metadata=skip`);
vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "engine test");
vi.stubEnv("MOCK_FOLDER", path("cloud"));
const { main } = await import("../../cli/main");

async function preview(...args: string[]): Promise<unknown> {
  printed = "";
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, "write").mockImplementation((text) => {
      printed += text;
      return true;
    }),
  );
  await main(["preview", "-e", stack, ...args]);
  for (const spy of spies) spy.mockRestore();
  const code = process.exitCode;
  process.exitCode = undefined;
  return code;
}

const small = { purpose: "test", core: { ops100: { id: 1, zone: "az1" } }, slaves: 1 };

const declare = (args: object) =>
  useProgram(
    project,
    `import { Cluster, fromConfig } from "drover";\nnew Cluster("shop", { ...fromConfig(), ...${JSON.stringify(args)} });`,
  );

it("previews a new environment with the cost of its arguments in code, and creates no stack", async () => {
  await project.run("stack", "rm", "--yes", "--preserve-config", stack);
  project.configure(shipped(stack));
  declare({ slaves: 2, policy: { encryptedVolumeTypes: ["LUKS"], prices: { "m1.large": 10 } } });
  expect(await preview(), printed).toBe(0);
  expect(printed).toMatch(/\d+ to create/);
  expect(printed).toContain("Policies:");
  expect(printed).toMatch(/20\.00 {2}2 x m1\.large/);
  expect((await project.run("stack", "ls", "--json")).output.trim()).toBe("[]");
  expect(readFileSync(path("stacks", `Pulumi.${stack}.yaml`), "utf8")).not.toContain("encryptionsalt");
});

it("fails when a policy is broken", async () => {
  declare({ slaves: 3, policy: { maximumSlaves: 2 } });
  expect(await preview(), printed).toBe(1);
  expect(printed).toContain("there would be 3 slaves");
});

it("finds the outputs and settings of a program that exports nothing, and reports data that would be lost", async () => {
  await project.run("stack", "init", stack);
  declare({ ...small, blockVolumes: { ledger: { sizeGb: 1 } } });
  const up = await project.run("up", "--yes", "--skip-preview");
  expect(up.ok, up.output).toBe(true);
  const { runningOutputs } = await import("../../cli/cluster/outputs");
  const { stackEnvironment } = await import("../../cli/pulumi/stack");
  expect((await runningOutputs(stack)).ssh.privateKey).toBeTypeOf("string");
  expect(stackEnvironment(stack).slaves).toHaveLength(1);

  // The mock machines have addresses that are not this test's to connect to.
  const { SshConnection } = await import("@drover/lib/ssh/connection");
  vi.spyOn(SshConnection, "connect").mockRejectedValue(new Error("unreachable"));
  declare({ ...small, blockVolumes: {} });
  expect(await preview(), printed).toBe(1);
  expect(printed).toContain("--delete-data volume:ledger");
  expect(await preview("--delete-data", "volume:ledger"), printed).toBe(0);
  expect(printed).toContain("This update permanently deletes");
}, 600_000);
