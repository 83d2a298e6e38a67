import { rmSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type * as TypeScript from "typescript";
import { packageRoot } from "../host/paths";
import { isFresh, writeAtomically, writeStamp } from "./stamp";

const outDir = join(packageRoot, "dist", "types");
const stamp = `${outDir}.stamp`;

/** An import of one of Drover's own modules in a declaration file. */
const ownImport = /(?<=(?:from |import |import\()")(?:\.|@drover\/)[^"]*(?=")/g;

/** Optional peers. Their declarations are huge, and the public types must not need them. */
const cloudSdk = /node_modules\/@pulumi\/(?!pulumi\/|docker\/|policy\/)/;

function createProgram(ts: typeof TypeScript, entries: readonly string[]): TypeScript.Program {
  const { config } = ts.readConfigFile(join(packageRoot, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, packageRoot);
  Object.assign(options, { noEmit: false, noCheck: true, declaration: true, emitDeclarationOnly: true, outDir });
  options.configFilePath = join(packageRoot, "tsconfig.json");
  options.stripInternal = true;
  const host = ts.createCompilerHost(options);
  const { readFile } = host;
  host.readFile = (file) => (cloudSdk.test(file) && file.endsWith(".d.ts") ? "" : readFile(file));
  return ts.createProgram(entries, options, host);
}

/** Writes the declarations of the entry points, and of the modules that these declarations import, to dist/types. */
export function compileTypes(entries: readonly string[]): void {
  if (isFresh(stamp, packageRoot)) return;
  const startedAt = Date.now();
  const ts = require("typescript") as typeof TypeScript;
  const program = createProgram(ts, entries);
  const sourceOf = (path: string) => [`${path}.ts`, join(path, "index.ts")].find((file) => program.getSourceFile(file));
  rmSync(outDir, { recursive: true, force: true });

  const needed = new Set(entries);
  const outputs: string[] = [];
  for (const file of needed) {
    // "@drover/lib" exists only in a checkout, so every import becomes relative.
    const rewrite = (name: string) => {
      const path = name.startsWith(".")
        ? resolve(dirname(file), name)
        : join(packageRoot, name.replace("@drover/", ""));
      const source = sourceOf(path);
      if (!source) throw new Error(`the types of ${file} import ${name}, which is not a TypeScript source`);
      needed.add(source);
      return `./${relative(dirname(file), source).replace(/\.ts$/, "")}`.replace(/^\.\/\.\./, "..");
    };
    const output = join(outDir, relative(packageRoot, file).replace(/\.ts$/, ".d.ts"));
    const write = (_: string, text: string) => writeAtomically(output, text.replace(ownImport, rewrite));
    const [problem] = program.emit(program.getSourceFile(file), write).diagnostics;
    if (problem) throw new Error(`${file}: ${ts.flattenDiagnosticMessageText(problem.messageText, "\n")}`);
    outputs.push(output);
  }
  const sources = program.getSourceFiles().map(({ fileName }) => fileName);
  const inputs = [...sources.filter((file) => !file.includes("/node_modules/")), "package-lock.json", __filename];
  writeStamp(stamp, packageRoot, { inputs, outputs }, startedAt);
}
