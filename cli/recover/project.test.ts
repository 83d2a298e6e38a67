import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { SavedState } from "@drover/lib/backup/contents";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { collectProject } from "../backup/project-files";
import { root } from "../host/paths";
import { createProject, stockProgram } from "../init/project";
import { installDependencies, planFiles, writeFiles, writeProjectFile } from "./project";

vi.mock("@drover/lib/roots", async (original) => {
  const { tmpdir } = await import("node:os");
  return { ...(await original<object>()), projectRoot: `${tmpdir()}/drover-recover-${crypto.randomUUID()}/shop` };
});

const home = dirname(root);
const environmentFile = `config:
  drover:cloud: docker
  drover:certificate: { acme: { email: ada@example.org, directory: "https://ca.example.org/dir", caFile: "~/certs/ca.pem" } }
  drover:apps:
    web: { definition: definitions/web.json }
    shared: { definition: ../common/job.json }
`;
const image = { type: "DOCKER", docker: { image: "docker.marathon.mesos:5000/web" } };
const program = `import { page } from "./src/page.js";\n${stockProgram()}`;

/** Everything that the environment refers to, by each route. */
const needed = {
  "stacks/Pulumi.shop.yaml": environmentFile,
  "stacks/patch-level": "2030-01-01T00:00:00Z\n",
  "definitions/web.json": JSON.stringify({ id: "web", container: image }),
  "apps/web/Dockerfile": "FROM scratch\n",
  "apps/web/bin/start": "\0binary",
  "../common/job.json": JSON.stringify({ name: "report", command: "true", schedule: "R//P1D" }),
  "../certs/ca.pem": "a certificate",
  "index.ts": program,
  "src/page.ts": 'export const page = readFileSync(join(__dirname, "..", "site", "index.html"));',
  "site/index.html": "<h1>Shop</h1>",
};

const read = (path: string): string => readFileSync(resolve(root, path), "utf8");

function write(files: Record<string, string>, mode = 0o644): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(resolve(root, path)), { recursive: true });
    writeFileSync(resolve(root, path), text, { mode });
  }
}

/** Backs the project up, and deletes it. */
async function lose(): Promise<SavedState> {
  const project = await collectProject("shop");
  rmSync(home, { recursive: true });
  mkdirSync(root, { recursive: true });
  return { savedAt: "", environmentFile, deployment: "{}", knownHosts: "", project };
}

async function recover(saved: SavedState, prefersSaved = true): Promise<void> {
  writeFiles(planFiles("shop", saved, prefersSaved));
  await installDependencies(saved.project);
  writeProjectFile(saved.project, "drover", saved.project?.backend);
}

beforeEach(() => {
  vi.stubEnv("HOME", home);
  vi.stubEnv("PULUMI_BACKEND_URL", undefined);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  write({ "apps/web/bin/start": needed["apps/web/bin/start"] }, 0o755);
  write(needed);
  createProject(root);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(home, { recursive: true });
});

it("an empty folder gets every file that the environment refers to, and those in git, but no other", async () => {
  write({ "README.md": "tracked", "openrc.sh": "credentials", ".drover/passphrase": "secret" });
  write({ "Pulumi.yaml": `${read("Pulumi.yaml")}backend:\n  url: s3://state/shop\ndroverProjectId: one\n` });
  for (const args of [
    ["init", "--quiet"],
    ["add", "README.md"],
  ])
    execFileSync("git", args, { cwd: root, env: { PATH: process.env.PATH } });
  const expected = { ...needed, "README.md": "tracked", "Pulumi.yaml": read("Pulumi.yaml") };
  const saved = await lose();
  await recover(saved);

  expect(saved.project?.omitted).toEqual([]);
  expect(Object.fromEntries(Object.keys(expected).map((path) => [path, read(path)]))).toEqual(expected);
  expect(statSync(join(root, "apps/web/bin/start")).mode & 0o777).toBe(0o755);
  expect(["openrc.sh", ".drover"].filter((path) => existsSync(join(root, path)))).toEqual([]);
  expect(planFiles("shop", saved, true)).toEqual([]);
});

it("present files stay, except the environment's file and the program of init, which are kept as copies", async () => {
  const saved = await lose();
  createProject(root);
  write({ "stacks/Pulumi.shop.yaml": "config: {}\n", "site/index.html": "newer", "../certs/ca.pem": "another" });
  await recover(saved);

  expect(["stacks/Pulumi.shop.yaml", "index.ts"].map(read)).toEqual([environmentFile, program]);
  expect(read("stacks/Pulumi.shop.yaml.before-recover")).toBe("config: {}\n");
  expect(["site/index.html", "../certs/ca.pem"].map(read)).toEqual(["newer", "another"]);
  expect(read(".drover/recovered/certs/ca.pem")).toBe("a certificate");
});

it("the environment's file stays when the state is newer than the backup", async () => {
  const saved = await lose();
  write({ "stacks/Pulumi.shop.yaml": "config: {}\n" });
  await recover(saved, false);
  expect(read("stacks/Pulumi.shop.yaml")).toBe("config: {}\n");
});

it("a backend from a variable is recovered without its password", async () => {
  vi.stubEnv("PULUMI_BACKEND_URL", "postgres://ada:secret@db.example.org/state?password=secret&table=shop");
  await recover(await lose());
  expect(read("Pulumi.yaml")).toContain("url: postgres://ada@db.example.org/state?table=shop");
});

it("package.json keeps the installed Drover, and gets the project's other settings back", async () => {
  write({
    "package.json": JSON.stringify({ name: "shop", type: "module", dependencies: { drover: "file:lost.tgz" } }),
  });
  const saved = await lose();
  write({ "package.json": '{"dependencies":{"drover":"file:new.tgz"}}', "node_modules/drover/package.json": "{}" });
  await recover(saved);
  expect(JSON.parse(read("package.json"))).toEqual({
    name: "shop",
    type: "module",
    dependencies: { drover: "file:new.tgz" },
  });
});

it("a backup of an earlier release gets a new project around its environment file", async () => {
  await recover({ ...(await lose()), project: undefined });
  expect(readdirSync(root).sort()).toEqual([".gitignore", "Pulumi.yaml", "index.ts", "stacks", "tsconfig.json"]);
  expect(read("stacks/Pulumi.shop.yaml")).toBe(environmentFile);
});

it("files that are missing or too large are reported, and the others are saved", async () => {
  rmSync(join(home, "certs"), { recursive: true });
  truncateSync(join(root, "apps/web/bin/start"), 65 * 1024 ** 2);
  const { files, omitted } = await collectProject("shop");
  expect(omitted).toEqual([
    { path: "~/certs/ca.pem", why: "it does not exist" },
    { path: "apps/web/bin/start", why: expect.stringContaining("exceed the limit") },
  ]);
  expect(files.map(({ path }) => path)).toContain("apps/web/Dockerfile");
});
