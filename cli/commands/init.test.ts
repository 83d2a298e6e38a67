import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { main } from "../main";
import { stackEnvironment } from "../pulumi/stack";

const project = vi.hoisted(() => `${process.env.TMPDIR ?? "/tmp"}/drover-init-${process.pid}`);
vi.mock("../host/paths", async (original) => ({ ...(await original<object>()), root: project, isCheckout: false }));

const read = (file: string) => readFileSync(join(project, file), "utf8");
const write = (file: string, text: string) => writeFileSync(join(project, file), text);
const files = () => readdirSync(project, { recursive: true, encoding: "utf8" }).sort();

async function init(...args: string[]): Promise<{ code: unknown; output: string }> {
  let output = "";
  for (const stream of [process.stdout, process.stderr]) {
    vi.spyOn(stream, "write").mockImplementation((text) => {
      output += text;
      return true;
    });
  }
  await main(["init", ...args]);
  vi.restoreAllMocks();
  const code = process.exitCode ?? 0;
  process.exitCode = undefined;
  return { code, output };
}

beforeEach(() => void mkdirSync(project));
afterEach(() => rmSync(project, { recursive: true }));

it("takes the environment's name from -e", async () => {
  expect((await init("--cloud", "docker", "-e", "demo")).code).toBe(0);
  expect(files()).toContain("stacks/Pulumi.demo.yaml");
  expect((await init("--ci", "-e", "demo")).code).toBe(0);
  expect(read(".github/workflows/drover.yml")).toContain("demo");
});

it("creates a project with the environment `local`, and keeps the entries of .gitignore", async () => {
  write(".gitignore", "/node_modules\n*.log");
  expect(await init()).toEqual({ code: 0, output: expect.stringMatching(/npx drover up local\n$/) });
  expect(files()).toEqual([
    ".gitignore",
    "Pulumi.yaml",
    "index.ts",
    "stacks",
    "stacks/Pulumi.local.yaml",
    "tsconfig.json",
  ]);
  expect(read(".gitignore")).toBe("/node_modules\n*.log\n.drover/\n");
  expect(stackEnvironment("local").domain).toBe("drover.localhost");
  expect(await init()).toEqual({ code: 2, output: expect.stringContaining("--cloud is required") });
});

it("adds an environment that can run next to `local`, and never overwrites one", async () => {
  await init();
  write("index.ts", "// edited");
  expect(await init("--cloud", "docker", "demo")).toMatchObject({ code: 0 });
  const [demo, local] = [stackEnvironment("demo"), stackEnvironment("local")];
  expect(demo.domain).toBe("demo.drover.localhost");
  expect(demo.subnet.cidr).not.toBe(local.subnet.cidr);
  expect(demo.frontDoor.httpsPort).not.toBe(local.frontDoor.httpsPort);
  expect(read("index.ts")).toBe("// edited");
  expect(await init("--cloud", "docker", "demo")).toEqual({
    code: 1,
    output: expect.stringContaining("already exists"),
  });
});

it("creates only the project around environments that were moved from a checkout", async () => {
  cpSync("stacks/Pulumi.ci.yaml", join(project, "stacks/Pulumi.ci.yaml"));
  expect(await init()).toMatchObject({ code: 0 });
  expect(files()).toEqual([
    ".gitignore",
    "Pulumi.yaml",
    "index.ts",
    "stacks",
    "stacks/Pulumi.ci.yaml",
    "tsconfig.json",
  ]);
  expect(read("Pulumi.yaml")).toMatch(/^name: drover$/m);
});

it("`--ci` writes a workflow for a new or an existing environment, and never overwrites one", async () => {
  const workflow = ".github/workflows/drover.yml";
  expect(await init("--ci")).toMatchObject({ code: 0 });
  expect(read(workflow)).toContain('DROVER_ENV: "local"');
  expect(await init("--cloud", "docker", "demo", "--ci")).toEqual({
    code: 1,
    output: expect.stringContaining(workflow),
  });
  expect(files()).not.toContain("stacks/Pulumi.demo.yaml");
  await init("--cloud", "docker", "demo");
  rmSync(join(project, workflow));
  expect(await init("--ci", "demo")).toMatchObject({ code: 0 });
  expect(read(workflow)).toContain('DROVER_ENV: "demo"');
});

it.each([
  ["index.ts", "index.ts already exists"],
  ["Pulumi.yaml", "stackConfigDir: stacks\nplugins:\n  providers:"],
])("writes nothing next to an unrelated %s", async (file, message) => {
  write(file, "name: shop\n");
  expect(await init()).toEqual({ code: 1, output: expect.stringContaining(message) });
  expect(files()).toEqual([file]);
});
