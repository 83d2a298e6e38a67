import { readFile } from "node:fs/promises";
import { type Plugin, transform } from "esbuild";

/** An import in esbuild's CommonJS output. */
const importStatement = /^var ([\w$]+) = ((?:__toESM\()?require\("[^"]+"\)(?:, 1)?\)?);$/gm;

/** A placeholder that loads a module on first access. Loading also overwrites the variable, so it is passed only once. */
const placeholder = `function __lazy(load) {
  return new Proxy({}, {
    get: (_, key) => load()[key],
    has: (_, key) => key in load(),
    ownKeys: () => Object.keys(load()),
    getOwnPropertyDescriptor: (_, key) => ({ value: load()[key], enumerable: true, configurable: true }),
  });
}`;

/** Defers each import of a CommonJS module until its first use. Imports for side effects stay where they are. */
export function deferImports(code: string): string {
  const deferred = code.replace(importStatement, (statement, name: string, load: string) => {
    return isSideEffect(code, name) ? statement : `var ${name} = __lazy(() => ${name} = ${load});`;
  });
  return `${deferred}\n${placeholder}`;
}

/** esbuild gives `import "module"` a variable too, but nothing refers to it. */
function isSideEffect(code: string, name: string): boolean {
  return code.split(/[^\w$]+/).filter((word) => word === name).length === 1;
}

/**
 * Makes a bundle load only the modules that a run uses: `drover --help` loads no SSH client, and a cluster on Docker no
 * cloud SDK. The entry point is left as it is, so that Node.js can detect its exports.
 */
export const lazyImports = (entry: string): Plugin => ({
  name: "lazy-imports",
  setup(builder) {
    builder.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      if (path === entry) return undefined;
      const source = await readFile(path, "utf8");
      const { code } = await transform(source, { loader: "ts", format: "cjs", target: "node20", sourcefile: path });
      return { contents: deferImports(code), loader: "js" };
    });
  },
});
