import type { MachineFile } from "../../templates/cloud-init/user-data";

/** What a cloud or a service adds to a machine's user data. */
export interface MachineParts {
  /** A resolver outside the cluster, asked when those inside do not answer yet. Default: none. */
  fallbackResolver?: string;
  /** Where the data disk may appear, by a name that does not depend on the order of disks. Default: no disk. */
  dataDisk?: readonly string[];
  /** What the volume driver of a slave must know of the cloud. */
  volumesEnv?: Readonly<Record<string, string>>;
  /** Further settings of the Docker engine. */
  daemon?: object;
  /** Debian packages. */
  packages?: readonly string[];
  /** The SSH host keys to generate. Default: only Ed25519. */
  hostKeyTypes?: readonly string[];
  files?: readonly MachineFile[];
  /** systemd units by name. */
  units?: Readonly<Record<string, string>>;
}

/** All of them together; of what only one may say, the last one's word counts. */
export function joinParts(...all: readonly (MachineParts | undefined)[]): MachineParts {
  const given = all.filter((parts) => parts !== undefined);
  return {
    ...Object.assign({}, ...given),
    packages: given.flatMap(({ packages = [] }) => packages),
    files: given.flatMap(({ files = [] }) => files),
    units: Object.assign({}, ...given.map(({ units }) => units)),
  };
}
