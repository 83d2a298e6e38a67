import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/**
 * A mock provider that serves many runs of the CLI. Pulumi starts a plugin for each provider in each run, and a cluster
 * has a Docker provider for each core machine. The mock keeps nothing in memory, so one process can stand in for all.
 */
export class SharedMock {
  private constructor(
    private readonly child: ChildProcess,
    /** A plugin that refers Pulumi to this process, and exits when Pulumi closes its input. */
    readonly launcher: string,
  ) {}

  /** @param script runs the mock @param folder its cloud */
  static async start(script: string, folder: string): Promise<SharedMock> {
    const env = { MOCK_PACKAGE: "docker", MOCK_FOLDER: folder };
    const child = spawn(process.execPath, [script], { env, stdio: ["ignore", "pipe", "ignore"] });
    const [port] = await Promise.race([once(child.stdout, "data"), once(child.stdout, "end")]);
    if (!port) throw new Error("the mock provider exited before it printed its port");
    child.stdout.destroy();
    child.unref();
    return new SharedMock(child, `#!/bin/sh\necho ${Number(port)}\nread -r _\n`);
  }

  stop(): void {
    this.child.kill("SIGKILL");
  }
}
