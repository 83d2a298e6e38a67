import { join, relative } from "node:path";
import type { BuildOptions } from "esbuild";
import { isCheckout, packageRoot } from "../host/paths";
import { bundleInMemory } from "../images/bundle";
import { bundledParts } from "../images/bundled-parts";
import { renderParts } from "../images/part";
import { lazyImports } from "./lazy-imports";
import { isFresh, writeAtomically, writeStamp } from "./stamp";

/** A TypeScript program that is compiled to one file. */
export interface Target {
  /** Absolute path of the entry point. */
  entry: string;
  /** Absolute path of the output without an extension. */
  output: string;
  /** The folder with package-lock.json. Paths in the output are relative to it. */
  base: string;
  /** Includes its npm packages, instead of loading them from node_modules. */
  isStandalone: boolean;
}

/** The files of a compiled target. `parts` and `licences` list a standalone target's npm packages. */
export type Compiled = Record<"code" | "parts" | "licences", string>;

/** A target that ships in dist/. */
export function shipped(name: string, entry: string, isStandalone: boolean): Target {
  return { entry: join(packageRoot, entry), output: join(packageRoot, "dist", name), base: packageRoot, isStandalone };
}

/** Files besides the sources that affect every output. */
const compilerInputs = [
  "package-lock.json",
  "cli/compile/compile.ts",
  "cli/compile/lazy-imports.ts",
  ...["bundle", "bundled-parts", "browser-program", "unused-parts"].map((name) => `cli/images/${name}.ts`),
];

/** Packages stay external, except for Drover's own and for the manifests from which versions are read. */
const fromNodeModules = (entry: string): BuildOptions => ({
  minifySyntax: false,
  keepNames: false,
  plugins: [
    lazyImports(entry),
    {
      name: "external-packages",
      setup(builder) {
        builder.onResolve({ filter: /^[^./]/ }, ({ path }) =>
          /^@drover\/|\/package\.json$/.test(path) ? undefined : { external: true },
        );
      },
    },
  ],
});

/** Compiles a target if its sources have changed. An installed package has no sources: its targets are always current. */
export async function compile({ entry, output, base, isStandalone }: Target): Promise<Compiled> {
  const files: Compiled = { code: `${output}.cjs`, parts: `${output}.parts`, licences: `${output}.licences` };
  const stamp = `${output}.stamp`;
  if ((base === packageRoot && !isCheckout) || isFresh(stamp, base)) return files;

  const startedAt = Date.now();
  const { code, sources, included } = await bundleInMemory(entry, base, isStandalone ? {} : fromNodeModules(entry));
  if (isStandalone) {
    const parts = bundledParts(included, base);
    writeAtomically(files.parts, renderParts(parts));
    writeAtomically(files.licences, parts.map(({ purl, text }) => `==== ${purl}\n\n${text}\n`).join("\n"));
  }
  writeAtomically(files.code, code, 0o755);
  const inputs = [...sources.filter((file) => !file.includes("node_modules/")), ...compilerInputs];
  writeStamp(stamp, base, { inputs, outputs: [relative(base, files.code)] }, startedAt);
  return files;
}
