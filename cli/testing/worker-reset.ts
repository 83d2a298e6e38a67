// Runs one test file in a process of worker-pool.mts, and then prepares the process for the next file.
// It imports none of the project's code, because a test file may mock that.

// It replaces `process.chdir` when it is first loaded, which would look like the work of a test.
import "node:worker_threads";
import { TestRunner, vi, type WorkerGlobalState } from "vitest";
import type { Clean } from "./worker-pool.mts";

/** How long sockets may take to close. Vitest's own progress timer runs for 100 ms. */
const settleMs = 200;

const { setTimeout } = globalThis;

/** The global variables, the fields of `process`, and whether the standard streams are terminals. */
function globalValues(): Map<string, unknown> {
  const fields = (name: string, object: object) =>
    Object.entries(Object.getOwnPropertyDescriptors(object))
      // Node.js keeps its own counters in fields with an underscore, and defines a lazy global on first use.
      .filter(([key, descriptor]) => !key.startsWith("_") && "value" in descriptor)
      .map(([key, { value }]): [string, unknown] => [`${name}.${key}`, value]);
  const streams = (["stdin", "stdout", "stderr"] as const).map((name): [string, unknown] => [
    name,
    Boolean(process[name].isTTY),
  ]);
  return new Map([...fields("globalThis", globalThis), ...fields("process", process), ...streams]);
}

export default class ResettingRunner extends TestRunner {
  private readonly env = { ...process.env };
  private readonly cwd = process.cwd();
  private globals = new Map<string, unknown>();
  private resources: string[] = [];

  constructor(config: TestRunner["config"]) {
    super(config);
    // Only in the worker. There it makes vitest discard all modules and mocks before it imports the file.
    config.isolate = true;
  }

  onBeforeCollect(): void {
    this.globals = globalValues();
    // The standard streams and the channel to vitest.
    this.resources = process.getActiveResourcesInfo().filter((type) => type === "PipeWrap");
  }

  override async onAfterRunFiles(): Promise<void> {
    super.onAfterRunFiles();
    this.restore();
    const deadline = performance.now() + settleMs;
    while (this.isBusy() && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 5));
    const globals = globalValues();
    const isChanged = [...this.globals].some(([name, value]) => !Object.is(globals.get(name), value));
    if (!isChanged && !this.isBusy()) process.send?.("drover:clean" satisfies Clean);
  }

  private restore(): void {
    vi.useRealTimers().restoreAllMocks().unstubAllEnvs().unstubAllGlobals();
    for (const name of Object.keys(process.env)) if (!(name in this.env)) delete process.env[name];
    Object.assign(process.env, this.env);
    process.chdir(this.cwd);
    process.exitCode = undefined;
    // Vitest's own reset keeps a mock's factory, and would use it for the next file's automatic mock.
    const { evaluatedModules } = (this as unknown as { workerState: WorkerGlobalState }).workerState;
    for (const module of evaluatedModules.idToModuleMap.values()) {
      if (module.meta && "mockedModule" in module.meta) evaluatedModules.invalidateModule(module);
    }
    // Vitest does not know the modules that were loaded with require().
    for (const file of Object.keys(require.cache)) if (!file.includes("/node_modules/")) delete require.cache[file];
  }

  /** Whether a timer, a socket or a child process of the file would keep Node.js running. */
  private isBusy(): boolean {
    return String(process.getActiveResourcesInfo()) !== String(this.resources);
  }
}
