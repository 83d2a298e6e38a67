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
  /** What a change of its files or units requires. Default: its units restart. */
  onChange?: readonly Action[];
  /** Debian packages. They are installed before anything stops, and never removed. */
  packages?: readonly string[];
  /** Docker images. They are fetched before anything stops. */
  images?: readonly string[];
  /**
   * A shell command that runs as root before anything changes, also when the part stays the same. The new files are
   * below `$stage`, and it may edit them. If it fails, the machine is left as it is.
   */
  prepare?: string;
  /** A shell command that succeeds once the part works. It is repeated after a unit of the part is reloaded or restarted. */
  check?: string;
  /** Folders that are created if they are missing, with their numeric "user:group". Their content is kept. */
  folders?: Readonly<Record<string, string>>;
  /** Paths that its units create, which are deleted with the part. */
  creates?: readonly string[];
  /** The Mesos agent's resources and attributes. An agent that loses one of them must be drained. */
  offer?: string;
}

const each =
  (method: Method) =>
  (...units: string[]): Action[] =>
    units.map((unit) => ({ method, unit }));

export const reload = each("reload");
export const restart = each("restart");
export const drainAndRestart = each("drain");

export const unitPath = (name: string): string => `/etc/systemd/system/${name}`;
