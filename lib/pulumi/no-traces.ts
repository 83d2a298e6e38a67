// The SDK takes a stack trace of every promise, each frame mapped to its source, to name one that never settles.

/** The SDK's bookkeeping of promises. */
interface Debuggable {
  debuggablePromise<T>(promise: Promise<T>, context?: unknown): Promise<T>;
}

const debuggable = require("@pulumi/pulumi/runtime/debuggable") as Debuggable;
const { debuggablePromise } = debuggable;

debuggable.debuggablePromise = (promise, context) => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return debuggablePromise(promise, context);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
};

// Each resource would take a trace of where it was made into the state, which is written twice for every resource.
Reflect.set(require("@pulumi/pulumi").Resource, "stackTrace", () => []);
