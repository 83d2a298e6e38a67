import { type ChildProcess, spawn } from "node:child_process";

/** Marks a Pulumi run's processes, which inherit it. Its value is unique to the run. */
export const runVariable = "DROVER_PULUMI_RUN";

// The scripts wait for process $1 to exit, then kill every process that has the value $2 in its environment. `read` fails
// when the pipe closes without a line: Pulumi was killed, or this process was.
const withProc = `read -r _ && exit
while grep -qs '^State:[[:space:]]*[^ZX[:space:]]' "/proc/$1/status"; do sleep 1; done
grep -lszxF "${runVariable}=$2" /proc/[0-9]*/environ | cut -d/ -f3 | xargs -r kill`;

// ps prints the arguments beside the environment, so no argument may contain the whole variable.
const withPs = `read -r _ && exit
while ps -o state= -p "$1" | grep -q '^ *[^Z ]'; do sleep 1; done
ps axeww -o pid= -o args= | awk -v run="$2" 'index($0, " ${runVariable}=" run) { print $1 }' | xargs kill`;

/**
 * Stops the plugins and the language host of a Pulumi run that gets killed. Pulumi starts them in process groups of their
 * own, and most never notice that it is gone. The watchdog has its own session, so it survives this process too.
 * @param run the value of {@link runVariable} in Pulumi's environment
 */
export function stopDescendantsIfKilled(pulumi: ChildProcess, run: string): void {
  if (pulumi.pid === undefined) return;
  const args = ["-c", process.platform === "linux" ? withProc : withPs, "drover-watchdog", String(pulumi.pid), run];
  const watchdog = spawn("sh", args, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  // The next update stops what a failed watchdog leaves.
  watchdog.on("error", () => {});
  watchdog.stdin.on("error", () => {});
  watchdog.unref();
  pulumi.once("exit", (_code, signal) => watchdog.stdin.end(signal ? "" : "\n"));
}
