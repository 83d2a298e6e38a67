import Module from "node:module";
import { setFlagsFromString } from "node:v8";
import { speedUpStructs } from "./fast-structs";
import { cacheModules } from "./module-cache";
import { disableTraces, disableUnusedDebugLog } from "./no-traces";
import { replace, testedSdk } from "./patch";

// Optional patches that save more than half of a program's CPU time. A project opts in by loading this file with `--require`
// in the `nodeargs` of Pulumi.yaml. They rely on the SDK's internals, so any version but the tested one is left alone.

/** Modules that the SDK loads at every start, but needs only to serialize closures or for `--tracing`. */
const deferred = /^(typescript|\.\/automation|@npmcli\/arborist|@opentelemetry\/(?!api$).+)$/;

/** The policy SDK would load its own copy of the whole SDK, only for the classes of assets and the protocol's constants. */
const policyDecoder = "/@pulumi/policy/deserialize.js";

interface Loader {
  _load(request: string, parent: NodeModule | undefined, isMain: boolean): object;
}

/** A placeholder that loads its module on first access. `__esModule` keeps compiled imports from copying it. */
function placeholder(load: () => object): object {
  let module: object | undefined;
  return new Proxy(
    { __esModule: true },
    {
      get(target, key) {
        if (key in target) return true;
        module ??= load();
        return Reflect.get(module, key);
      },
    },
  );
}

function cacheCompiledCode(): void {
  // From version 22 on, Node.js has a cache of its own, and another loader.
  if (!process.version.startsWith("v20.")) return void Reflect.get(Module, "enableCompileCache")?.();
  // The SDK and Drover set these flags while they load, and V8 rejects code that was cached under other flags.
  setFlagsFromString("--allow-natives-syntax --enable-experimental-regexp-engine-on-excessive-backtracks");
  const [installation = ""] = require.resolve("@pulumi/pulumi/version").split("/node_modules/");
  const isProgram = /\/@pulumi\/pulumi\/cmd\/run(\/|$)/.test(process.argv[1] ?? "");
  const save = cacheModules(installation, isProgram ? "program" : "policy");
  if (isProgram) process.on("exit", save);
  // Pulumi kills a policy pack instead of letting it exit.
  else setTimeout(save, 1_000).unref();
}

function patchSdk(): void {
  cacheCompiledCode();
  const load = (Module as unknown as Loader)._load;
  replace(Module, "_load", (...args: Parameters<Loader["_load"]>) => {
    if (args[0].startsWith("@pulumi/pulumi") && args[1]?.filename?.endsWith(policyDecoder)) return require(args[0]);
    const now = () => load.apply(Module, args);
    return deferred.test(args[0]) ? placeholder(now) : now();
  });

  // The SDK's trace mapper cannot find tsx's source maps. Loading it now keeps it from being installed later.
  const requireOfSdk = Module.createRequire(require.resolve("@pulumi/pulumi"));
  const { prepareStackTrace } = Error;
  requireOfSdk("source-map-support/register");
  Error.prepareStackTrace = prepareStackTrace;

  disableTraces();
  disableUnusedDebugLog();
  speedUpStructs(requireOfSdk("google-protobuf/google/protobuf/struct_pb"));

  // The SDK waits for Node.js's inspector, which it needs only to serialize closures.
  replace(require("@pulumi/pulumi/runtime/closure/v8Hooks"), "isInitializedAsync", async () => {});
}

const { version } = require("@pulumi/pulumi/version") as { version: string };
if (version === testedSdk) patchSdk();
else
  process.stderr.write(
    `warning: Drover's quick start supports @pulumi/pulumi ${testedSdk}, not ${version}, and is off\n`,
  );

// If Pulumi is killed, the SDK tries forever to report that it cannot report errors, using a core and ever more memory.
process.stderr.on("error", () => process.exit(1));
