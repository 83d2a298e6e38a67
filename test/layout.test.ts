import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";

/** What each room may import from besides itself: data flows one way. */
const rooms: Record<string, readonly string[]> = {
  "index.ts": ["components", "stacks", "templates", "lib"],
  cli: ["components", "plugins", "policy", "stacks", "templates", "lib"],
  components: ["plugins", "stacks", "templates", "lib"],
  policy: ["stacks", "lib"],
  plugins: ["stacks", "templates", "services", "lib"],
  templates: ["lib"],
  stacks: ["lib"],
  services: ["lib"],
  apps: ["lib"],
  lib: [],
};

/** Sources without tests and what only tests use. */
const sources = execFileSync("git", ["ls-files", "--", ...Object.keys(rooms)], { encoding: "utf8" })
  .split("\n")
  .filter((file) => /\.tsx?$/.test(file) && !/\.test\.ts$|\/test\//.test(file) && existsSync(file));

/** "room/file" for each of the project's own files that a source imports; `types`: also what is gone once it is compiled. */
function imports(file: string, types: boolean): string[] {
  const text = readFileSync(file, "utf8");
  const code = types ? text : text.replace(/^(import|export) type [^;]*;$/gm, "");
  return [...code.matchAll(/(?:from|import|import\(|require\()\s*"(\.[^"]*|@drover\/[^"]*)"/g)]
    .map(([, name = ""]) => (name.startsWith("@drover/") ? name.slice("@drover/".length) : join(dirname(file), name)))
    .filter((target) => !target.startsWith("node_modules/") && target !== "package.json");
}

const room = (path: string) => path.split("/")[0] ?? "";

it("imports run one way, from what decides to what it is made of", () => {
  expect(sources.length).toBeGreaterThan(300);
  const wrong = sources.flatMap((file) =>
    imports(file, true)
      .filter((target) => room(target) !== room(file) && !rooms[room(file)]?.includes(room(target)))
      .map((target) => `${file} -> ${target}`),
  );
  expect(wrong).toEqual([]);
});

it("no file imports itself by way of others", () => {
  const files = new Set(sources);
  const known = (target: string) =>
    [target, `${target}.ts`, `${target}.tsx`, `${target}/index.ts`].find((candidate) => files.has(candidate));
  const edges = new Map(sources.map((file) => [file, imports(file, false).flatMap((target) => known(target) ?? [])]));
  const done = new Set<string>();
  const circles: string[] = [];
  const visit = (file: string, way: readonly string[]) => {
    if (way.includes(file)) circles.push([...way.slice(way.indexOf(file)), file].join(" -> "));
    if (done.has(file) || way.includes(file)) return;
    for (const next of edges.get(file) ?? []) visit(next, [...way, file]);
    done.add(file);
  };
  for (const file of sources) visit(file, []);
  expect(circles).toEqual([]);
});
