import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "vitest/config";

/** For each relative import of a module, whether it names a `.ts` file instead of a folder or another kind of file. */
export function importKinds({ id, sourceCode }: { id: string; sourceCode: string }): string {
  const names = [...sourceCode.matchAll(/"(\.\.?\/[^"\n]*)"/g)].map(([, name]) => name);
  return names.map((name) => existsSync(join(dirname(id), `${name}.ts`))).join();
}

/**
 * Keeps transformed modules on disk for later runs. They contain the paths of their imports, which vitest's own key
 * does not cover: after `a.ts` has moved to `a/index.ts`, its unchanged importers would fail.
 */
export const moduleCache: Plugin = {
  name: "drover:module-cache",
  config: () => ({ test: { experimental: { fsModuleCache: true } } }),
  configureVitest: ({ experimental_defineCacheKeyGenerator }) => experimental_defineCacheKeyGenerator(importKinds),
};
