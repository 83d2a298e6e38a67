import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { exec } from "../../cli/host/exec";
import { packageRoot } from "../../cli/host/paths";
import { dependencies, peerDependencies, version } from "../../package.json";
import { Project } from "../engine/support/project";
import { pack, UserProject } from "./support/project";

const [downloads, project] = [new UserProject(), new UserProject()];
const tool = (name: string) => join(packageRoot, "node_modules", ".bin", name);
let tarball: string;
let initOutput: string;

/**
 * Installs the tarball without a registry: its declared dependencies are links into the checkout, and nothing else can
 * be resolved. test/manual runs a real `npm install`.
 */
async function unpack(): Promise<void> {
  const link = (name: string, target: string) => {
    mkdirSync(dirname(project.path("node_modules", name)), { recursive: true });
    symlinkSync(target, project.path("node_modules", name));
  };
  for (const name of [...Object.keys(dependencies), "@pulumi/pulumi", "@types/node"]) {
    link(name, join(packageRoot, "node_modules", name));
  }
  link(".bin/drover", "../drover/drover");
  project.write("package.json", "{}");
  await project.run("tar", ["-xzf", tarball, "-C", "node_modules", "--transform", "s/^package/drover/"]);
}

beforeAll(async () => {
  tarball = await pack(downloads.folder);
  await unpack();
  initOutput = await project.drover("init");
}, 900_000);

afterAll(() => {
  for (const each of [downloads, project]) each.remove();
});

it("passes publint", async () => {
  expect(await downloads.run(tool("publint"), ["run", tarball, "--strict", "--level", "warning"])).toContain(
    "All good",
  );
});

it("ships no sources, tests, state or Pulumi project", async () => {
  const files = (await downloads.run("tar", ["-tzf", tarball])).trim().split("\n");
  const unwanted = /(?<!\.d)\.tsx?$|\/test\/|\.drover|\.(stamp|cache)$|^package\/Pulumi\.yaml$|package-lock/;
  const programs = /^package\/(index\.ts|examples\/)/;
  expect(files.filter((file) => unwanted.test(file) && !programs.test(file))).toEqual([]);
});

it("declares every package that its compiled code loads", () => {
  const declared = Object.keys({ ...dependencies, ...peerDependencies });
  for (const name of ["cli", "index", "policy", "policy-pack", "framework"]) {
    const code = project.read(`node_modules/drover/dist/${name}.cjs`);
    const loaded = [...code.matchAll(/\b(?:require|import)\("((?:@[\w-]+\/)?[\w:.-]+)[^"]*"\)/g)].map(
      ([, id = ""]) => id,
    );
    expect(
      loaded.filter((id) => !isBuiltin(id) && !declared.includes(id)),
      name,
    ).toEqual([]);
  }
});

// One other character slows the start, and can double the source's size in memory. esbuild escapes all but those in patterns.
it("ships the command, the plugins and the services in ASCII", () => {
  const services = ["marathon", "chronos", "console", "edge", "mesos-dns", "volumes"].map((name) => `image-${name}`);
  for (const name of ["cli", "index", "provider", "docker-plugin", ...services]) {
    expect(project.read(`node_modules/drover/dist/${name}.cjs`).match(/\P{ASCII}.{0,60}/gu), name).toBeNull();
  }
});

it("prints its help and version", async () => {
  expect(await project.drover("--help")).toContain("Usage: drover");
  expect(await project.drover("--version")).toBe(`${version}\n`);
});

it("exits silently with 141 when the reader of its output is gone", async () => {
  const script = "exec 3> >(:); wait $!; node_modules/.bin/drover --help 2>&1 >&3; echo $?";
  expect(await project.run("bash", ["-c", script])).toBe("141\n");
});

it("`init` creates a project that holds only the user's files", () => {
  expect(initOutput).toContain("npx drover up local");
  const files = [".gitignore", "Pulumi.yaml", "index.ts", "node_modules", "package.json"];
  expect(readdirSync(project.folder).sort()).toEqual([...files, "stacks", "tsconfig.json"]);
  expect(project.read("index.ts")).toContain('from "drover"');
});

it("has the checkout's image tags, from any directory and without Docker", async () => {
  const env = { DOCKER_HOST: "unix:///nonexistent", DROVER_ENV: "local" };
  const inCheckout = await exec(join(packageRoot, "drover"), ["images"], { cwd: "/", env, timeoutMs: 100_000 });
  expect(inCheckout).toMatch(/^marathon +drover\/marathon:[0-9a-f]{12}$/m);
  const command = [`DOCKER_HOST=${env.DOCKER_HOST}`, project.path("node_modules/.bin/drover"), "images"];
  expect(await project.run("env", command, "stacks")).toBe(inCheckout);
});

it("can be required and imported without the cloud SDKs, and patches nothing", async () => {
  expect(readdirSync(project.path("node_modules/@pulumi")).sort()).toEqual(["docker", "policy", "pulumi"]);
  const script = `import Module, { createRequire } from "node:module";
    const load = Module._load;
    const { Cluster } = await import("drover");
    const { policyPack } = createRequire(import.meta.url)("drover/policy");
    const framework = await import("drover/framework");
    console.log(typeof Cluster, typeof policyPack, Object.keys(framework).length > 2, Module._load === load);`;
  expect(await project.run("node", ["--input-type=module", "-e", script])).toBe("function function true true\n");
});

it("runs under Pulumi in a project of ES modules", async () => {
  const engine = await Project.make("shop", { "drover:slaves": 0, "drover:core": { ops100: { id: 1 } } });
  const modules = new UserProject();
  onTestFinished(() => {
    for (const each of [engine, modules]) each.remove();
  });
  modules.write("package.json", '{ "type": "module" }');
  symlinkSync(project.path("node_modules"), modules.path("node_modules"));
  await modules.run(project.path("node_modules/.bin/drover"), ["init"]);

  // What `init` wrote, with the mock providers.
  for (const name of ["index.ts", "node_modules"]) rmSync(join(engine.folder, name));
  symlinkSync(project.path("node_modules"), join(engine.folder, "node_modules"));
  for (const name of ["package.json", "index.ts", "tsconfig.json", "Pulumi.yaml"]) {
    writeFileSync(join(engine.folder, name), modules.read(name).replace(".drover/provider", "bin"));
  }
  const { ok, output } = await engine.run("preview");
  expect(ok, output).toBe(true);
  expect(output).toMatch(/docker:index:Container ops100 create/);
  expect(output).toMatch(/^ +endpoints +:/m);
});

it("has types that a consumer's compiler accepts and enforces", async () => {
  for (const name of ["minimal", "apps-in-code"]) {
    project.write(`${name}.ts`, readFileSync(join(packageRoot, "examples", name, "index.ts"), "utf8"));
  }
  project.write(
    "mistakes.ts",
    `import { Cluster } from "drover";
    export * as policy from "drover/policy";
    export * as framework from "drover/framework";
    // @ts-expect-error
    new Cluster("a", { cloud: "mars" });
    // @ts-expect-error
    new Cluster("b", { cloud: "docker", slaves: [] });`,
  );
  // The declarations are checked too. Errors in other packages' declarations are not Drover's.
  const output = await project.run("sh", ["-c", '"$0" --skipLibCheck false --listFiles; true', tool("tsc")]);
  expect(output).toContain("node_modules/drover/dist/types/components/index.d.ts");
  const errors = output
    .split("\n")
    .filter((line) => /error TS/.test(line) && !/^[^(]*node_modules\/(?!drover\/)/.test(line));
  expect(errors).toEqual([]);
}, 300_000);
