import { say } from "../terminal/progress";
import { readIfExists } from "./files";
import { execAsRoot } from "./root";

/** kind asks for the same. It leaves room for a desktop, several small clusters and their tasks. */
const minimum = 512;

/** A machine's systemd and Docker, and on cgroup v2 one for each of its containers. */
const perMachine = 32;

const script = `printf %s "$1" >"$2" && mkdir -p "\${3%/*}" && echo "fs.inotify.max_user_instances = $1" >"$3"`;

const hostFiles = {
  current: "/proc/sys/fs/inotify/max_user_instances",
  // Machines restart after a reboot. The low number lets the administrator's own files override this one.
  atBoot: "/etc/sysctl.d/10-drover.conf",
};

/**
 * All machines and tasks share the host's limit of inotify instances, which is 128 by default. When it is used up, new
 * machines exit at once. A small cluster still fits, so a limit that cannot be raised is only a warning.
 */
export async function raiseInotifyLimit(machines: number, files = hostFiles): Promise<void> {
  const needed = Math.max(minimum, machines * perMachine);
  const limit = Number(readIfExists(files.current) ?? needed);
  if (limit >= needed) return;
  say(`raising fs.inotify.max_user_instances from ${limit} to ${needed}, also in ${files.atBoot}`);
  const args = ["-c", script, "sh", String(needed), files.current, files.atBoot];
  await execAsRoot("sh", args, { timeoutMs: 120_000 }).catch(() => {
    process.stderr.write(
      `warning: cannot raise the inotify limit permanently. Machines may fail with "Too many open files". Run: sudo sysctl fs.inotify.max_user_instances=${needed}\n`,
    );
  });
}
