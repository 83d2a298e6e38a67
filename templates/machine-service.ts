import type { MachineFile } from "./cloud-init/user-data";

/** Files and systemd units that are added to a running machine. Unlike user data, they change without replacing it. */
export interface MachineService {
  /** A single word, unique on the machine. */
  name: string;
  files: MachineFile[];
  /** Units by name. All are enabled and started. */
  units: Record<string, string>;
  /** Paths that the units create, which are deleted with the service. */
  creates?: string[];
}

/** Holds a script for each installed service, which uninstalls it. */
const uninstallFolder = "/etc/drover/uninstall";

/** A root shell command that uninstalls a service, if it is installed. */
export function uninstallCommand(name: string): string {
  return `for script in ${uninstallFolder}/${name}; do [ ! -e "$script" ] || sh "$script"; done`;
}

/** The same for all services, on a machine that outlives its cluster. */
export const uninstallServices = uninstallCommand("*");

/** An idempotent root script that installs or updates a service, and restarts its units. */
export function renderInstallation({ name, files, units, creates = [] }: MachineService): string {
  const names = Object.keys(units).join(" ");
  const systemctl = (...commands: string[]) => (names ? commands.map((each) => `systemctl ${each}\n`).join("") : "");
  const installed: MachineFile[] = [
    ...files,
    ...Object.entries(units).map(([unit, content]) => ({ path: `/etc/systemd/system/${unit}`, content })),
  ];
  const uninstaller = `${uninstallFolder}/${name}`;
  const paths = [...installed.map(({ path }) => path), ...creates, uninstaller].join(" ");
  const uninstall = `${systemctl(`disable --quiet --now ${names}`)}rm -rf ${paths}\n${systemctl("daemon-reload")}`;
  // The uninstaller comes first, so that an interrupted installation can be removed.
  const writes = [{ path: uninstaller, content: uninstall, permissions: "0644" }, ...installed].map(
    ({ path, content, permissions = "0644" }) =>
      `echo ${Buffer.from(content).toString("base64")} | base64 -d | install -D -m ${permissions} /dev/stdin ${path}.new
sync ${path}.new; mv ${path}.new ${path}
`,
  );
  return `set -eu\n${writes.join("")}${systemctl(`enable --quiet ${names}`, `restart ${names}`)}`;
}
