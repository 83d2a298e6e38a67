import { join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { writeAtomically } from "../compile/stamp";
import { packageRoot } from "../host/paths";
import { leaveOutUnusedParts } from "./unused-parts";

const suffix = /\?browser$/;

/**
 * `import script from "./page/main?browser"` imports the text of a bundled browser script.
 * @param sources receives each script's source files, keyed by its name among the outer bundle's inputs
 */
const browserPrograms = (sources: Map<string, string[]>): Plugin => ({
  name: "browser-programs",
  setup(builder) {
    builder.onResolve({ filter: suffix }, ({ path, resolveDir }) => ({
      // The path appears in the bundle, so it must not be absolute.
      path,
      pluginData: join(resolveDir, path.replace(suffix, "")),
      namespace: "browser-program",
    }));
    builder.onLoad({ filter: /./, namespace: "browser-program" }, async ({ path, pluginData: file }) => {
      const { outputFiles, metafile } = await build({
        entryPoints: [file],
        absWorkingDir: builder.initialOptions.absWorkingDir,
        bundle: true,
        minify: true,
        write: false,
        metafile: true,
        platform: "browser",
        format: "iife",
        target: "es2022",
        jsx: "automatic",
        jsxImportSource: "preact",
        loader: { ".css": "text" },
        logLevel: "error",
      });
      sources.set(`browser-program:${path}`, Object.keys(metafile.inputs));
      return { contents: outputFiles[0]?.text ?? "", loader: "text" };
    });
  },
});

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
