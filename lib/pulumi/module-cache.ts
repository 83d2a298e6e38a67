import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import Module, { findSourceMap, SourceMap } from "node:module";
import { dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { Script } from "node:vm";
import { replace } from "./patch";

// A Pulumi program loads about 900 modules at every start. Finding, transforming and compiling them takes longer than
// running the program, so the results are kept in one file.

/** What is known about one module. It is used only while the file is unchanged. */
interface Entry {
  stamp: string;
  /** The file that each of its `require` calls resolved to. */
  requires: Map<string, string>;
  /** Its JavaScript, after tsx. Absent for JSON, native add-ons and ES modules. */
  code?: string;
  /** The source map that tsx has appended to it. */
  sourceMap?: Buffer;
  /** V8's compiled code. */
  compiled?: Buffer;
}

interface LoadedModule extends NodeJS.Module {
  _compile(code: string, file: string, format?: string): unknown;
  load(file: string): void;
}

interface Loader {
  _resolveFilename(request: string, parent?: NodeJS.Module | null, isMain?: boolean, options?: object): string;
  _nodeModulePaths(folder: string): string[];
}

/** An installation or a changed setting can make an unchanged file resolve or transform differently. */
const settings = ["package.json", "tsconfig.json", "package-lock.json", "pnpm-lock.yaml", "yarn.lock", "node_modules"];

function stampOf(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats ? `${stats.ino} ${stats.size} ${stats.ctimeMs}` : "";
}

function readEntries(cacheFile: string, key: string): Map<string, Entry> {
  try {
    const cache = deserialize(readFileSync(cacheFile)) as { key: string; entries: Map<string, Entry> };
    return cache.key === key ? cache.entries : new Map();
  } catch {
    return new Map();
  }
}

function writeEntries(cacheFile: string, key: string, entries: Map<string, Entry>): void {
  try {
    writeFileSync(`${cacheFile}.${process.pid}`, serialize({ key, entries }));
    renameSync(`${cacheFile}.${process.pid}`, cacheFile);
  } catch {
    // A read-only installation runs without a cache.
  }
}

/** Only Node.js's own loader supports `import()`. */
const needsNodeLoader = (code: string): boolean => /\bimport\s*\(/.test(code);

const sourceMapComment = "\n//# sourceMappingURL=data:application/json;base64,";

function splitSourceMap(code: string, file: string): Pick<Entry, "code" | "sourceMap"> {
  const at = /\.c?js$/.test(file) || needsNodeLoader(code) ? -1 : code.lastIndexOf(sourceMapComment);
  if (at < 0) return { code };
  return { code: code.slice(0, at), sourceMap: Buffer.from(code.slice(at + sourceMapComment.length), "base64") };
}

/** Gives stack traces their TypeScript positions. Node.js's loader would parse every source map in advance. */
function mapStackTraces(entries: ReadonlyMap<string, Entry>): void {
  const parsed = new Map<string, SourceMap | undefined>();
  const mapped = (site: NodeJS.CallSite): string => {
    const [file, line, column] = [site.getFileName() ?? "", site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1];
    if (!parsed.has(file)) {
      const text = entries.get(file)?.sourceMap?.toString();
      parsed.set(file, text ? new SourceMap(JSON.parse(text)) : findSourceMap(file));
    }
    const origin = parsed.get(file)?.findOrigin(line, column);
    if (!origin || !("lineNumber" in origin)) return String(site);
    const source = entries.get(file)?.sourceMap ? file : origin.fileName;
    const position = `${source}:${origin.lineNumber}:${origin.columnNumber}`;
    return String(site).replace(`${file}:${line}:${column}`, () => position);
  };
  Error.prepareStackTrace = (error, sites) =>
    [Error.prototype.toString.call(error), ...sites.map(mapped)].join("\n    at ");
}

/**
 * Caches the CommonJS modules below a folder. It relies on the loader of Node.js 20.
 * @param name of the cache, one for each kind of process
 * @returns a function that writes the cache, if anything was missing from it
 */
export function cacheModules(root: string, name: string): () => void {
  const cacheFile = join(root, "node_modules", ".cache", "drover", name);
  try {
    mkdirSync(dirname(cacheFile), { recursive: true });
  } catch {
    return () => {};
  }
  const inputs = [__filename, ...settings.map((file) => join(root, file))];
  const key = [process.version, process.arch, ...inputs.map(stampOf)].join();
  const entries = readEntries(cacheFile, key);
  const stamps = new Map<string, string>();
  const uncompiled = new Map<Entry, Script>();
  let hasMissed = false;
  mapStackTraces(entries);

  function entryOf(file: string | null | undefined): Entry | undefined {
    if (!file?.startsWith(`${root}/`)) return undefined;
    const stamp = stamps.get(file) ?? stampOf(file);
    stamps.set(file, stamp);
    if (!stamp) return undefined;
    if (entries.get(file)?.stamp !== stamp) entries.set(file, { stamp, requires: new Map() });
    return entries.get(file);
  }

  const loader = Module as unknown as Loader;
  const { _resolveFilename: resolve } = loader;
  replace(loader, "_resolveFilename", (...args: Parameters<Loader["_resolveFilename"]>) => {
    const [request, parent, , options] = args;
    if (Module.isBuiltin(request)) return request;
    const requires = options ? undefined : entryOf(parent?.filename)?.requires;
    const known = requires?.get(request);
    if (known && entryOf(known)) return known;
    const file = resolve.apply(loader, args);
    if (requires && entryOf(file)) {
      requires.set(request, file);
      hasMissed = true;
    }
    return file;
  });

  const prototype = Module.prototype as unknown as LoadedModule;
  const { load, _compile: compile } = prototype;

  function run(module: LoadedModule, file: string, entry: Entry): void {
    const { code = "", compiled: cachedData } = entry;
    if (!cachedData && needsNodeLoader(code)) return void compile.call(module, code, file);
    // The wrapper gets a line of its own, which keeps the columns of the first line.
    const wrapped = Module.wrap(`\n${code.replace(/^#!/, "//")}`);
    const script = new Script(wrapped, { filename: file, lineOffset: -1, cachedData });
    if (!cachedData || script.cachedDataRejected) uncompiled.set(entry, script);
    const require = Object.assign((request: string) => module.require(request), Module.createRequire(file));
    script.runInThisContext().call(module.exports, module.exports, require, module, file, dirname(file));
  }

  replace(prototype, "_compile", function (this: LoadedModule, code: string, file: string, format?: string) {
    // Without a format, Node.js finds out only while compiling whether the code is an ES module.
    const mayBeEsm = format === "module" || /^(import|export)\b/m.test(code);
    const entry = mayBeEsm || this.id === "." ? undefined : entryOf(file);
    if (!entry) return compile.call(this, code, file, format);
    Object.assign(entry, splitSourceMap(code, file));
    hasMissed = true;
    return run(this, file, entry);
  });
  replace(prototype, "load", function (this: LoadedModule, file: string) {
    const entry = entryOf(file);
    if (entry?.code === undefined || this.id === ".") return load.call(this, file);
    this.filename = file;
    this.paths = loader._nodeModulePaths(dirname(file));
    run(this, file, entry);
    this.loaded = true;
  });

  return () => {
    if (!hasMissed && uncompiled.size === 0) return;
    for (const [entry, script] of uncompiled) entry.compiled = script.createCachedData();
    writeEntries(cacheFile, key, entries);
    hasMissed = false;
    uncompiled.clear();
  };
}
