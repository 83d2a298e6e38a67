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
