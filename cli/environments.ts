import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, stateDir } from "./host/paths";

// Every command loads this file, so it imports nothing slow.

/** The directory of the environment files. */
export const stacksDir = join(root, "stacks");

const selectionFile = join(stateDir, "selected-environment");

/** The names of all environments: one for each file in stacks/. */
export function environments(): string[] {
  const files = existsSync(stacksDir) ? readdirSync(stacksDir) : [];
  return files.flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
}

/** Stores the default environment, or clears it. Pulumi's own selection is unsuitable: `stack init` changes it. */
export function selectEnvironment(name: string | undefined): void {
  mkdirSync(stateDir, { recursive: true });
  if (name === undefined) rmSync(selectionFile, { force: true });
  else writeFileSync(selectionFile, `${name}\n`);
}

/** The environment of a command that names none, and where that choice comes from. */
export function defaultEnvironment(): { name: string; source: "variable" | "selection" | "built-in" } {
  if (process.env.DROVER_ENV) return { name: process.env.DROVER_ENV, source: "variable" };
  const selected = existsSync(selectionFile) ? readFileSync(selectionFile, "utf8").trim() : "";
  return selected ? { name: selected, source: "selection" } : { name: "local", source: "built-in" };
}
