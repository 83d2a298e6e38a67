import { join, relative } from "node:path";
import type { BuildOptions } from "esbuild";
import { isCheckout, packageRoot } from "../host/paths";
import { bundleInMemory } from "../images/bundle";
import { bundledParts } from "../images/bundled-parts";
import { renderParts } from "../images/part";
import { leaveOutUnusedParts } from "../images/unused-parts";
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
  /** The packages that it includes although it is not standalone. One file loads faster than hundreds. */
  includes?: readonly string[];
  /** A Pulumi plugin, which starts in every run and uses little of its code in most. */
  isPlugin?: boolean;
  /** A plugin that needs no CA certificates. */
  usesNoTls?: boolean;
}

/** The files of a compiled target. `parts` and `licences` list the npm packages that it includes. */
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
  "cli/compile/targets.ts",
  ...["bundle", "bundled-parts", "browser-program", "unused-parts"].map((name) => `cli/images/${name}.ts`),
];

const forQuickLoading: BuildOptions = {
  // Without comments the file is plain ASCII, which Node.js reads several times faster.
  minifyWhitespace: true,
  lineLimit: 160,
  // cli/code-cache.cjs cannot load a file that calls `import()`.
  supported: { "dynamic-import": false },
  // The plugin below handles the optional add-ons.
  external: [],
};

/** Packages stay external, except for Drover's own, those in `includes`, and the manifests from which versions are read. */
const fromNodeModules = ({ entry, base, includes }: Target): BuildOptions => ({
  ...(includes && forQuickLoading),
  minifySyntax: false,
  keepNames: false,
  plugins: [
    lazyImports(entry),
    {
      name: "external-packages",
      setup(builder) {
        builder.onResolve({ filter: /^[^./]/ }, ({ path, importer }) => {
          const isIncluded = includes?.includes(path) || relative(base, importer).includes("node_modules/");
          return isIncluded || /^@drover\/|\/package\.json$/.test(path) ? undefined : { external: true };
        });
        // An optional dependency of ssh2, which only orders its ciphers.
        builder.onLoad({ filter: /\/node_modules\/cpu-features\// }, () => ({ contents: "" }));
        // An included package's native add-on stays in its folder.
        builder.onResolve({ filter: /\.node$/ }, ({ path, resolveDir }) => ({
          path: join(resolveDir, path).replace(/.*\/node_modules\//, ""),
          external: true,
        }));
      },
    },
  ],
});

function standalone({ entry, isPlugin }: Target): BuildOptions {
  const small = { minifyWhitespace: true, lineLimit: 160, keepNames: false };
  if (isPlugin) {
    const plugins = [leaveOutUnusedParts, lazyImports(entry)];
    return { ...small, supported: forQuickLoading.supported, plugins };
  }
  // V8 keeps a service's source in memory, and restoring the names of renamed functions makes each closure larger.
  return entry.startsWith(join(packageRoot, "services/")) ? small : {};
}

/** Compiles a target if its sources have changed. An installed package has no sources: its targets are always current. */
export async function compile(target: Target): Promise<Compiled> {
  const { entry, output, base, isStandalone, includes } = target;
  const files: Compiled = { code: `${output}.cjs`, parts: `${output}.parts`, licences: `${output}.licences` };
  const stamp = `${output}.stamp`;
  if ((base === packageRoot && !isCheckout) || isFresh(stamp, base)) return files;

  const startedAt = Date.now();
  const { code, sources, included } = await bundleInMemory(
    entry,
    base,
    isStandalone ? standalone(target) : fromNodeModules(target),
  );
  if (isStandalone || includes) {
    const parts = bundledParts(included, base);
    writeAtomically(files.parts, renderParts(parts));
    writeAtomically(files.licences, parts.map(({ purl, text }) => `==== ${purl}\n\n${text}\n`).join("\n"));
  }
  writeAtomically(files.code, code, 0o755);
  const inputs = [...sources.filter((file) => !file.includes("node_modules/")), ...compilerInputs];
  writeStamp(stamp, base, { inputs, outputs: [relative(base, files.code)] }, startedAt);
  return files;
}
