import { readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import dockerignore from "@balena/dockerignore";
import { compile } from "../compile/compile";
import { readIfExists } from "../host/files";
import type { ImageSpec } from "./catalogue";
import { digestOf, filesBelow } from "./digest";
import { patchLevel } from "./patch-level";

/** The sources, tests and docs of Drover's services. */
const omittedFromServices = /\.(ts|md)$|(^|\/)(test|page|dist)\//;

/** An app's folder may be the user's, so only what no image needs is omitted. */
const omittedFromApps = /^(install\.yaml|README\.md)$|\.test\.ts$/;

/** The files that an image's Dockerfile may copy. */
export function contextFiles({ folder, program }: ImageSpec): string[] {
  const omitted = basename(dirname(folder)) === "apps" ? omittedFromApps : omittedFromServices;
  // Ignored files must not change the tag. Docker reads these two even if they are ignored.
  const rules = dockerignore({ ignorecase: false }).add(
    `${readIfExists(join(folder, ".dockerignore")) ?? ""}\n!Dockerfile\n!.dockerignore`,
  );
  return filesBelow(folder).filter((file) => {
    const path = relative(folder, file);
    const isCompiled = program !== undefined && path.endsWith(".ts");
    return !isCompiled && !omitted.test(path) && !rules.ignores(path);
  });
}

/** The tag is a digest of the build inputs and the patch level. It must not depend on the host, its Docker engine or any path. */
async function referenceOf(spec: ImageSpec): Promise<string> {
  const compiled = spec.program && (await compile(spec.program));
  const program = compiled ? [compiled.code, compiled.parts].map((file) => readFileSync(file)) : [];
  const facts = [...program, spec.fetched?.part.hash ?? "", patchLevel()];
  return `drover/${spec.name}:${digestOf(spec.folder, contextFiles(spec), facts)}`;
}

/** The reference of each image by name. This builds nothing and needs no Docker. */
export async function referencesOf(specs: readonly ImageSpec[]): Promise<Record<string, string>> {
  return Object.fromEntries(await Promise.all(specs.map(async (spec) => [spec.name, await referenceOf(spec)])));
}
