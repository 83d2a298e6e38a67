import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";

/** The top-level folders that each one may import. None may import services/: shared logic belongs in lib/. */
const allowedImports: Record<string, readonly string[]> = {
  "index.ts": ["components"],
  cli: ["components", "operations", "offline", "policy", "stacks", "templates", "lib"],
  components: ["plugins", "operations", "policy", "stacks", "templates", "lib"],
  policy: ["stacks", "lib"],
  plugins: ["operations", "stacks", "templates", "lib"],
  offline: ["operations", "lib"],
  operations: ["stacks", "templates", "lib"],
  templates: ["lib"],
  stacks: ["lib"],
  services: ["lib"],
  apps: ["lib"],
  lib: [],
};

/** Source files, without tests and test helpers. */
const sources = execFileSync("git", ["ls-files", "--", ...Object.keys(allowedImports)], { encoding: "utf8" })
  .split("\n")
  .filter((file) => /\.tsx?$/.test(file) && !/\.test\.ts$|\/test\//.test(file) && existsSync(file));

const files = new Set(sources);

/** The project's files that a source file imports, including those that it takes only types from. */
function importsOf(file: string): string[] {
  return [...readFileSync(file, "utf8").matchAll(/(?:from|import|import\(|require\()\s*"(\.[^"]*|@drover\/[^"]*)"/g)]
    .map(([, name = ""]) => (name.startsWith("@drover/") ? name.slice("@drover/".length) : join(dirname(file), name)))
    .filter((target) => !target.startsWith("node_modules/") && target !== "package.json")
    .map((target) => [".ts", ".tsx", "/index.ts"].map((end) => target + end).find((path) => files.has(path)) ?? target);
}

const imports = new Map(sources.map((file) => [file, importsOf(file)]));

const topFolder = (path: string) => path.split("/")[0] ?? "";
const serviceOf = (path: string) => /^services\/([^/]+)\//.exec(path)?.[1];

/** "file -> target" for every import that matches. */
function importsWhere(matches: (file: string, target: string) => boolean): string[] {
  return [...imports].flatMap(([file, targets]) =>
    targets.filter((target) => matches(file, target)).map((target) => `${file} -> ${target}`),
  );
}

it("imports between top-level folders run one way", () => {
  expect(sources.length).toBeGreaterThan(300);
  const isForbidden = (file: string, target: string) =>
    topFolder(target) !== topFolder(file) && !allowedImports[topFolder(file)]?.includes(topFolder(target));
  expect(importsWhere(isForbidden)).toEqual([]);
});

it("only a service itself imports its files", () => {
  const entersService = (file: string, target: string) =>
    serviceOf(target) !== undefined && serviceOf(file) !== serviceOf(target);
  expect(importsWhere(entersService)).toEqual([]);
});

it("benchmarks use a service only through its test helpers", () => {
  const benchmarks = execFileSync("git", ["ls-files", "bench/*.ts"], { encoding: "utf8" }).trim().split("\n");
  expect(benchmarks.flatMap(importsOf).filter((target) => serviceOf(target) && !target.includes("/test/"))).toEqual([]);
});

it("every file in operations/ serves both the command and the provider", () => {
  const users = new Map(
    sources.filter((file) => topFolder(file) === "operations").map((file) => [file, new Set<string>()]),
  );
  const use = (file: string, user: string) => {
    for (const target of imports.get(file) ?? []) {
      if (users.get(target)?.has(user) !== false) continue;
      users.get(target)?.add(user);
      use(target, user);
    }
  };
  for (const file of sources) if (!users.has(file)) use(file, topFolder(file));
  const unshared = [...users].filter(([, folders]) => !folders.has("cli") || !folders.has("plugins"));
  expect(unshared.map(([file, folders]) => `${file} serves only [${[...folders]}]`)).toEqual([]);
});

it("there are no import cycles, not even of types", () => {
  const done = new Set<string>();
  const cycles: string[] = [];
  const visit = (file: string, path: readonly string[]) => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(" -> "));
    if (done.has(file) || path.includes(file)) return;
    for (const next of imports.get(file) ?? []) visit(next, [...path, file]);
    done.add(file);
  };
  for (const file of sources) visit(file, []);
  expect(cycles).toEqual([]);
});
