import Module from "node:module";

// Loaded before the program (Pulumi.yaml, nodeargs): two fifths less CPU time in every preview and update. At each start
// the SDK loads a compiler, npm's own code and a tracing library, for closures that are run elsewhere and for --tracing.

/** What is loaded when it is used. */
const late = /^(typescript|\.\/automation|@npmcli\/arborist|@opentelemetry\/(?!api$).+)$/;

/** How Node.js loads a module, `require` and all. */
interface Loader {
  _load(request: string, parent: NodeModule | undefined, isMain: boolean): object;
}

const loader = Module as unknown as Loader;
const load = loader._load;

/** Stands for a module until something of it is asked for. Compiled imports take one that is marked as it is. */
function loadedLate(get: () => object): object {
  let module: object | undefined;
  return new Proxy(
    { __esModule: true },
    {
      get(target, key) {
        if (key in target) return true;
        module ??= get();
        return Reflect.get(module, key);
      },
    },
  );
}

loader._load = (request, parent, isMain) => {
  const now = () => load.call(Module, request, parent, isMain);
  return late.test(request) ? loadedLate(now) : now();
};

// The SDK maps traces by source maps that it looks for in the files. Those of TypeScript are with tsx, and Node.js knows
// them: it maps traces itself when nobody else does. What was loaded once is not loaded again.
Module.createRequire(require.resolve("@pulumi/pulumi"))("source-map-support/register");
Reflect.deleteProperty(Error, "prepareStackTrace");

// Not an import, which would come before all of the above.
require("./no-traces.ts");

// The SDK would start Node.js's debugger, to name the files of closures that are run elsewhere. It still does for the first one.
Reflect.set(require("@pulumi/pulumi/runtime/closure/v8Hooks"), "isInitializedAsync", async () => {});

// Each resource would tell the engine three times what becomes of it, one call after the other, for `--debug` to show.
Reflect.set(require("@pulumi/pulumi/log"), "debug", async () => {});

// When Pulumi was killed, the SDK would report for ever that it cannot report, with a whole core and ever more memory.
process.stderr.on("error", () => process.exit(1));
