import { Router } from "@drover/lib/http/router";

// Bundled ahead of a service. On SIGUSR2 it prints the service's routes and its memory use after garbage collection.

const routes = new Set<string>();
const { on } = Router.prototype;
Router.prototype.on = function (method, pattern, handler) {
  routes.add(`${method} ${pattern}`);
  return on.call(this, method, pattern, handler);
};

process.on("SIGUSR2", () => {
  // The second collection waits for the buffers that the first one released.
  for (const _ of [1, 2]) global.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  process.stderr.write(`probe ${JSON.stringify({ routes: [...routes], memoryMb: (heapUsed + external) / 1e6 })}\n`);
});
