import { type ChildProcess, spawn } from "node:child_process";

/** Marks a Pulumi run's processes, which inherit it. Its value is unique to the run. */
export const runVariable = "DROVER_PULUMI_RUN";

// `read` fails when the pipe closes without a line: Pulumi was killed, or this process was.
const script = `read -r _ && exit
while grep -qs '^State:[[:space:]]*[^ZX[:space:]]' "/proc/$1/status"; do sleep 1; done
grep -lszxF "$2" /proc/[0-9]*/environ | cut -d/ -f3 | xargs -r kill`;

/**
 * Stops the plugins and the language host of a Pulumi run that gets killed. Pulumi starts them in process groups of their
 * own, and most never notice that it is gone. The watchdog has its own session, so it survives this process too.
 * @param run the value of {@link runVariable} in Pulumi's environment
 */
export function stopDescendantsIfKilled(pulumi: ChildProcess, run: string): void {
  if (pulumi.pid === undefined) return;
  const args = ["-c", script, "drover-watchdog", String(pulumi.pid), `${runVariable}=${run}`];
  const watchdog = spawn("sh", args, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  // The next update stops what a failed watchdog leaves.
  watchdog.on("error", () => {});
  watchdog.stdin.on("error", () => {});
  watchdog.unref();
  pulumi.once("exit", (_code, signal) => watchdog.stdin.end(signal ? "" : "\n"));
}
