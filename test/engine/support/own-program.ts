import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "@drover/lib/roots";
import type { Project } from "./project";

/** A folder of the project in which `drover` and `drover/policy` resolve to this checkout. `Project` has compiled the former. */
function userFolder(project: Project): string {
  const installed = join(project.folder, "user", "node_modules", "drover");
  mkdirSync(installed, { recursive: true });
  for (const [entry, source] of Object.entries({ index: "dist/index.cjs", policy: "policy/index.ts" })) {
    const path = JSON.stringify(join(packageRoot, source));
    writeFileSync(join(installed, `${entry}.js`), `require("tsx/cjs");\nmodule.exports = require(${path});\n`);
  }
  return join(project.folder, "user");
}

/** Replaces the project's program with this TypeScript source. */
export function useProgram(project: Project, source: string): void {
  writeFileSync(join(userFolder(project), "program.ts"), source);
  // It may be a link to the checkout's program, which must not be overwritten.
  rmSync(join(project.folder, "index.ts"));
  writeFileSync(join(project.folder, "index.ts"), 'export * from "./user/program";\n');
}

/** Copies a folder of examples/ into the project. @returns its path there */
export function copyExample(project: Project, name: string): string {
  const folder = join(userFolder(project), name);
  cpSync(join(packageRoot, "examples", name), folder, { recursive: true });
  return folder;
}
