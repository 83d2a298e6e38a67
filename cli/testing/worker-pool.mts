// Starting a process and loading the npm packages takes longer than most test files. This pool keeps a process for the
// next file, unless the last file left something behind. worker-reset.ts is the part that runs in the process.

import { fileURLToPath } from "node:url";
import { ForksPoolWorker, type InlineConfig, type WorkerRequest } from "vitest/node";

/** The message of a process that can run another file. */
export type Clean = "drover:clean";

const name = "reused-forks";

class ReusedWorker extends ForksPoolWorker {
  override readonly name = name;
  private isClean = false;

  override send(request: WorkerRequest): void {
    if (request.type === "run") this.isClean = false;
    super.send(request);
  }

  override deserialize(message: unknown): unknown {
    if (message === ("drover:clean" satisfies Clean)) this.isClean = true;
    return message;
  }

  canReuse(): boolean {
    return this.isClean;
  }
}

/** The options of a vitest project whose files share processes, but neither modules nor mocks. */
export const reusedWorkers = {
  isolate: false,
  pool: { name, createPoolWorker: (options) => new ReusedWorker(options) },
  runner: fileURLToPath(new URL("worker-reset.ts", import.meta.url)),
} satisfies InlineConfig;
