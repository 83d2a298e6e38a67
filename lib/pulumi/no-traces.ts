import { pulumiCommand } from "./command";
import { replace } from "./patch";

interface Debuggable {
  debuggablePromise(promise: Promise<unknown>, context?: unknown): Promise<unknown>;
}

/** Stops the SDK from capturing a source-mapped stack trace for every promise and every resource. */
export function disableTraces(): void {
  const debuggable = require("@pulumi/pulumi/runtime/debuggable") as Debuggable;
  const { debuggablePromise } = debuggable;
  replace(debuggable, "debuggablePromise", (promise: Promise<unknown>, context?: unknown) => {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      return debuggablePromise(promise, context);
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
    }
  });
  // These traces go into the state, which is written twice for each resource.
  replace(require("@pulumi/pulumi").Resource, "stackTrace", () => []);
}

/** Whether Pulumi would show or record debug messages. */
export function wantsDebugLog(args: readonly string[], variables: NodeJS.ProcessEnv): boolean {
  const isFlag = (arg: string) => /^(--(debug|event-log|verbose)$|-[a-zA-Z]*[dv])/.test(arg);
  return (
    args.some(isFlag) || Object.keys(variables).some((name) => /^PULUMI_OPTION_(DEBUG|EVENT_LOG|VERBOSE)$/.test(name))
  );
}

/** The SDK sends several debug messages for each resource, each in a call of its own, even when Pulumi discards them. */
export function disableUnusedDebugLog(): void {
  const command = pulumiCommand();
  if (command && !wantsDebugLog(command.args, process.env))
    replace(require("@pulumi/pulumi/log"), "debug", async () => {});
}
