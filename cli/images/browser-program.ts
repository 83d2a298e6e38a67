import { join } from "node:path";
import { build, type Plugin } from "esbuild";

const suffix = /\?browser$/;

/**
 * `import script from "./page/main?browser"` imports the text of a bundled browser script.
 * @param sources receives each script's source files, keyed by its name among the outer bundle's inputs
 */
export const browserPrograms = (sources: Map<string, string[]>): Plugin => ({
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
