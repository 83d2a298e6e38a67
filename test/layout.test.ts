import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";

/** The top-level folders that each one may import. */
const allowedImports: Record<string, readonly string[]> = {
  "index.ts": ["components"],
  cli: ["components", "operations", "offline", "policy", "stacks", "templates", "lib"],
  components: ["plugins", "operations", "policy", "stacks", "templates", "lib"],
  policy: ["stacks", "lib"],
  plugins: ["operations", "stacks", "templates", "services", "lib"],
  offline: ["operations", "lib"],
  operations: ["stacks", "templates", "services", "lib"],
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

/** The project's files that a source file imports. Type-only imports count if `types` is set. */
function imports(file: string, types: boolean): string[] {
  const text = readFileSync(file, "utf8");
  const code = types ? text : text.replace(/^(import|export) type [^;]*;$/gm, "");
  return [...code.matchAll(/(?:from|import|import\(|require\()\s*"(\.[^"]*|@drover\/[^"]*)"/g)]
    .map(([, name = ""]) => (name.startsWith("@drover/") ? name.slice("@drover/".length) : join(dirname(file), name)))
    .filter((target) => !target.startsWith("node_modules/") && target !== "package.json");
}

const topFolder = (path: string) => path.split("/")[0] ?? "";
const serviceOf = (path: string) => /^services\/([^/]+)\//.exec(path)?.[1];

/** "file -> target" for every import that matches. */
function importsWhere(matches: (file: string, target: string) => boolean): string[] {
  return sources.flatMap((file) =>
    imports(file, true)
      .filter((target) => matches(file, target))
      .map((target) => `${file} -> ${target}`),
  );
}

it("imports between top-level folders run one way", () => {
  expect(sources.length).toBeGreaterThan(300);
  const isForbidden = (file: string, target: string) =>
    // The backup service runs the same operations as the command.
    !(file.startsWith("services/backup/") && target.startsWith("operations/backup/")) &&
    topFolder(target) !== topFolder(file) &&
    !allowedImports[topFolder(file)]?.includes(topFolder(target));
  expect(importsWhere(isForbidden)).toEqual([]);
});

it("no service imports another service", () => {
  const crossesServices = (file: string, target: string) =>
    serviceOf(file) !== undefined && serviceOf(target) !== undefined && serviceOf(file) !== serviceOf(target);
  expect(importsWhere(crossesServices)).toEqual([]);
});

it("there are no import cycles", () => {
  const files = new Set(sources);
  const known = (target: string) =>
    [target, `${target}.ts`, `${target}.tsx`, `${target}/index.ts`].find((candidate) => files.has(candidate));
  const edges = new Map(sources.map((file) => [file, imports(file, false).flatMap((target) => known(target) ?? [])]));
  const done = new Set<string>();
  const cycles: string[] = [];
  const visit = (file: string, path: readonly string[]) => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(" -> "));
    if (done.has(file) || path.includes(file)) return;
    for (const next of edges.get(file) ?? []) visit(next, [...path, file]);
    done.add(file);
  };
  for (const file of sources) visit(file, []);
  expect(cycles).toEqual([]);
});
