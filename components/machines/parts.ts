import type { MachineFile } from "../../templates/cloud-init/user-data";

/** What a cloud or a service adds to a machine's user data. */
export interface MachineParts {
  /** An external DNS resolver, used until the cluster's own respond. Default: none. */
  fallbackResolver?: string;
  /** Possible paths of the data disk, which do not depend on the order of disks. Default: no disk. */
  dataDisk?: readonly string[];
  /** Cloud-specific variables for a slave's volume driver. */
  volumesEnv?: Readonly<Record<string, string>>;
  /** More settings for the Docker daemon. */
  daemon?: object;
  /** Debian packages. */
  packages?: readonly string[];
  /** The SSH host keys to generate. Default: only Ed25519. */
  hostKeyTypes?: readonly string[];
  files?: readonly MachineFile[];
  /** systemd units by name. */
  units?: Readonly<Record<string, string>>;
}

/** Merges parts. For single values, the last part wins. */
export function joinParts(...all: readonly (MachineParts | undefined)[]): MachineParts {
  const given = all.filter((parts) => parts !== undefined);
  return {
    ...Object.assign({}, ...given),
    packages: given.flatMap(({ packages = [] }) => packages),
    files: given.flatMap(({ files = [] }) => files),
    units: Object.assign({}, ...given.map(({ units }) => units)),
  };
}
