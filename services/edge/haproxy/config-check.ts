import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";

const run = promisify(execFile);
const TIMEOUT_MS = 30_000;
/** `[ALERT] (27) : config : parsing [/path/routes.cfg:4] : `, which differs from run to run. */
const PREFIX = /^\[ALERT\]\s+\(\d+\) : (?:config : )?(?:parsing \[([^\]]*):(\d+)\] : )?/;

/** Validates a routes file. Resolves with HAProxy's error, or undefined if it is valid. */
export type ConfigCheck = (routesPath: string) => Promise<string | undefined>;

/** Runs `haproxy -c` on the proxy's haproxy.cfg together with a routes file. */
export function haproxyCheck(configPath: string): ConfigCheck {
  return async (routesPath) => {
    try {
      await run("haproxy", ["-c", "-f", configPath, "-f", routesPath], { timeout: TIMEOUT_MS });
      return undefined;
    } catch (error) {
      const { stderr, message } = error as { stderr?: string; message: string };
      const alert = (stderr ?? "").split("\n").find((line) => line.startsWith("[ALERT]"));
      if (alert === undefined) return message;
      const [, file, line] = PREFIX.exec(alert) ?? [];
      const label = file === routesPath ? await labelAt(routesPath, Number(line)) : undefined;
      return `${label ? `label ${label}: ` : ""}${alert.replace(PREFIX, "")}`;
    }
  };
}

/** The label that generated a line, from the line's trailing comment. */
async function labelAt(path: string, line: number): Promise<string | undefined> {
  const lines = (await readFile(path, "utf8")).split("\n");
  return /# (HAPROXY_\w+)$/.exec(lines[line - 1] ?? "")?.[1];
}
