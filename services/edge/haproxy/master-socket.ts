import { readlink } from "node:fs/promises";
import { createConnection } from "node:net";
import { poll } from "@drover/lib/poll";

const COMMAND_TIMEOUT_MS = 5_000;
const RELOAD_TIMEOUT_MS = 20_000;

/** A client for HAProxy's master socket (`haproxy -S`). */
export class MasterSocket {
  constructor(private readonly path: string) {}

  /** Identifies the HAProxy behind the socket. On a slave the path is a link, which changes when HAProxy is replaced. */
  instance(): Promise<string> {
    return readlink(this.path).catch(() => "");
  }

  /** Runs commands in order on the current worker and returns the trimmed output. */
  worker(...commands: string[]): Promise<string> {
    return this.send(commands.map((command) => `@1 ${command}`).join(";"));
  }

  /** The workers that reloads have replaced, and that still run. */
  async oldWorkers(): Promise<{ pid: number; reloads: number }[]> {
    const [, section = ""] = (await this.send("show proc")).split("# old workers");
    const lines = section.matchAll(/^(\d+)\s+worker\s+(\d+)\s/gm);
    return [...lines].map(([, pid, reloads]) => ({ pid: Number(pid), reloads: Number(reloads) }));
  }

  /** Runs a command on one of {@link oldWorkers}. */
  oldWorker(pid: number, command: string): Promise<string> {
    return this.send(`@!${pid} ${command}`);
  }

  /**
   * Reloads the configuration and waits for the new worker. Existing connections stay on the old worker.
   * @throws Error if the new configuration fails to load; the old worker keeps running
   */
  async reload(): Promise<void> {
    const instance = await this.instance();
    const before = parseMaster(await this.send("show proc"));
    // From HAProxy 2.7 on, the response comes when the configuration is loaded.
    await this.send("reload", RELOAD_TIMEOUT_MS);
    const after = await this.afterReload(instance, before.reloads);
    if (after.failed > before.failed) {
      throw new Error("HAProxy could not load the new configuration and kept the old one; see its log");
    }
  }

  /** Whether the master process accepts commands. */
  isRunning(): Promise<boolean> {
    return this.send("show proc").then(
      () => true,
      () => false,
    );
  }

  /** Names of the frontends of the current worker. */
  async frontends(): Promise<Set<string>> {
    const table = await this.worker("show stat -1 1 -1");
    const names = table
      .split("\n")
      .filter((line) => line !== "" && !line.startsWith("#"))
      .map((line) => line.split(",")[0] ?? "");
    return new Set(names);
  }

  /** The master re-executes itself during a reload, and briefly refuses connections. */
  private async afterReload(instance: string, reloads: number): Promise<MasterState> {
    const check = async () => {
      if ((await this.instance()) !== instance) return "replaced" as const;
      const state = await this.send("show proc").then(parseMaster, () => undefined);
      return state !== undefined && state.reloads > reloads && state;
    };
    const state = await poll(check, { timeoutMs: RELOAD_TIMEOUT_MS, intervalMs: 50 });
    if (!state) throw new Error(`HAProxy did not finish its reload within ${RELOAD_TIMEOUT_MS} ms`);
    if (state === "replaced") throw new Error("HAProxy was replaced during its reload");
    return state;
  }

  private send(command: string, timeoutMs = COMMAND_TIMEOUT_MS): Promise<string> {
    return new Promise((resolve, reject) => {
      let output = "";
      const socket = createConnection(this.path, () => socket.end(`${command}\n`));
      socket.setTimeout(timeoutMs, () =>
        socket.destroy(new Error(`HAProxy did not respond to '${command}' within ${timeoutMs} ms`)),
      );
      socket.setEncoding("utf8");
      socket.on("data", (text) => {
        output += text;
      });
      socket.on("end", () => resolve(output.trim()));
      socket.on("error", reject);
    });
  }
}

interface MasterState {
  reloads: number;
  failed: number;
}

/** Reads the master's line of `show proc`: `1 master 3 [failed: 1] …`. */
function parseMaster(processes: string): MasterState {
  const [, reloads, failed] = /\bmaster\s+(\d+)(?:\s+\[failed:\s*(\d+)\])?/.exec(processes) ?? [];
  if (reloads === undefined) {
    throw new Error(`HAProxy's 'show proc' lists no master: ${processes.slice(0, 200)}`);
  }
  return { reloads: Number(reloads), failed: Number(failed ?? 0) };
}
