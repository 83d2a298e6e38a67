import { join } from "node:path";
import { type BuildOptions, build } from "esbuild";
import { writeAtomically } from "../compile/stamp";
import { packageRoot } from "../host/paths";
import { browserPrograms } from "./browser-program";
import { leaveOutUnusedParts } from "./unused-parts";

/** Native add-ons that only speed libraries up. */
const optionalNatives = ["cpu-features", "*.node"];

export interface Bundle {
  code: Uint8Array;
  /** Every file that was read, relative to the base folder. */
  sources: string[];
  /** The files that contribute code. */
  included: string[];
}

/** Bundles a TypeScript entry point to CommonJS. Paths in the result are relative to `base`, never to the working directory. */
export async function bundleInMemory(entry: string, base: string, options: BuildOptions = {}): Promise<Bundle> {
  const inner = new Map<string, string[]>();
  const { metafile, outputFiles } = await build({
    entryPoints: [entry],
    absWorkingDir: base,
    bundle: true,
    platform: "node",
    format: "cjs",
    target: "node20",
    minifySyntax: true,
    keepNames: true,
    external: optionalNatives,
    // Its CommonJS build hides its imports from bundlers.
    alias: { "jsonc-parser": "jsonc-parser/lib/esm/main.js" },
    loader: { ".css": "text", ".html": "text", ".svg": "text" },
    plugins: [leaveOutUnusedParts, browserPrograms(inner)],
    logLevel: "silent",
    ...options,
    metafile: true,
    write: false,
  });
  const filesOf = (inputs: object) => Object.keys(inputs).flatMap((file) => inner.get(file) ?? file);
  return {
    code: outputFiles[0]?.contents ?? new Uint8Array(),
    sources: filesOf(metafile.inputs),
    included: Object.values(metafile.outputs).flatMap(({ inputs }) => filesOf(inputs)),
  };
}

/**
 * Bundles each entry point to `<outDir>/<name>.cjs`.
 * @returns the files in each bundle
 */
export async function bundle(entries: Record<string, string>, outDir: string): Promise<Record<string, string[]>> {
  const included: Record<string, string[]> = {};
  for (const [name, entry] of Object.entries(entries)) {
    const result = await bundleInMemory(entry, packageRoot);
    writeAtomically(join(outDir, `${name}.cjs`), result.code, 0o755);
    included[name] = result.included;
  }
  return included;
}
