// A machine's configuration is everything that can change while it runs. See docs/design/machines.md.

/** How a running unit takes up a change, from the least to the most disruptive. */
export const methods = ["reload", "restart", "drain"] as const;

/** `drain` restarts the unit while the machine is out of service. */
export type Method = (typeof methods)[number];

/** What to do about one systemd unit. A unit that is not running is left alone, or started if it is enabled. */
export interface Action {
  method: Method;
  unit: string;
}

export interface MachineFile {
  /** Absolute, without white space. Updates replace the file, so a container that must see them mounts its folder. */
  path: string;
  content: string;
  /** Octal, "0644" by default. */
  permissions?: string;
  /** "user:group", root by default. */
  owner?: string;
  /** What adding, changing or removing the file requires. Default: its part's. */
  onChange?: readonly Action[];
}

/** The files, units, packages and images of one service. */
export interface ConfigPart {
  /** A single word, unique on the machine. Previews and errors show it. */
  name: string;
  files?: readonly MachineFile[];
  /** systemd units by name. They are enabled, and started in the order of the configuration. */
  units?: Readonly<Record<string, string>>;
  /** Units of Debian's packages that are enabled and started too. */
  enables?: readonly string[];
  /** What a change of its files or units requires. Default: its units restart. */
  onChange?: readonly Action[];
  /** Debian packages. They are installed before anything stops, and never removed. */
  packages?: readonly string[];
  /** Docker images. They are fetched before anything stops. */
  images?: readonly string[];
  /** A second name for some of the images. */
  tags?: Readonly<Record<string, string>>;
  /**
   * A shell command that runs as root before anything changes on a machine in service, also when the part stays the
   * same. The new files are below `$stage`, and it may edit them. If it fails, the machine is left as it is.
   */
  prepare?: string;
  /** A shell command that succeeds once the part works. It is repeated after a unit of the part is restarted. */
  check?: string;
  /** Folders that are created if they are missing, with their numeric "user:group". Their content is kept. */
  folders?: Readonly<Record<string, string>>;
  /** Paths that its units create, which are deleted with the part. */
  creates?: readonly string[];
  /** Whether the machine replaces placeholders in its files and commands. Other parts may have them as users' text. */
  isTemplate?: boolean;
  /** For a unit that needs a drain for only some changes. */
  drain?: DrainRule;
}

export interface DrainRule {
  unit: string;
  /** A shell command that succeeds if the files below `$stage` need the drain. The machine decides with it. */
  test: string;
  /** The same rule for previews: the drain is needed if one of these is removed, changed or, for a number, lowered. */
  facts: Readonly<Record<string, string | number>>;
}

const each =
  (method: Method) =>
  (...units: string[]): Action[] =>
    units.map((unit) => ({ method, unit }));

export const reload = each("reload");
export const restart = each("restart");

export const unitPath = (name: string): string => `/etc/systemd/system/${name}`;

/** A part's files and unit files, each with what a change to it requires. */
export function filesOf({
  files = [],
  units = {},
  onChange,
}: ConfigPart): (MachineFile & { onChange: readonly Action[] })[] {
  const unitFiles = Object.entries(units).map(([name, content]): MachineFile => ({ path: unitPath(name), content }));
  const byDefault = onChange ?? restart(...Object.keys(units));
  return [...files, ...unitFiles].map((file) => ({ ...file, onChange: file.onChange ?? byDefault }));
}

/** The units that a part enables. */
export const unitsOf = ({ units = {}, enables = [] }: ConfigPart): string[] => [...Object.keys(units), ...enables];

/** Files that only root may read, by path. */
export function secretFiles(contents: Readonly<Record<string, string>>): MachineFile[] {
  return Object.entries(contents).map(([path, content]) => ({ path, content, permissions: "0600" }));
}

/** Where a machine keeps its configuration. The other paths in it are in configure.sh. */
export const configFolder = "/var/lib/drover/config";

/** The files that core services mount. They are on the containers' disk, which outlives a machine on Docker. */
export const mountedFolder = "/var/lib/docker/drover-files";

/** A `check` that requests a path with bash, because a machine may have no curl. */
export function httpCheck(address: string, port: number, path: string, status: string): string {
  const request = `exec 3<>/dev/tcp/${address}/${port} && printf "GET ${path} HTTP/1.0\\r\\n\\r\\n" >&3`;
  return `timeout 3 bash -c '${request} && read -r _ status _ <&3 && [ "$status" = ${status} ]' 2>/dev/null`;
}
