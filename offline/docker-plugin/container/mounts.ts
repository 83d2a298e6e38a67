import type { MountSettings } from "dockerode";
import type { Mount, VolumeMount } from "../schema/container-parts";
import { labelMap } from "../schema/labels";

/** Converts a mount to the engine's format. */
export function mountBody({
  type,
  source,
  target,
  readOnly,
  bindOptions,
  volumeOptions,
  tmpfsOptions,
}: Mount): MountSettings {
  const mount = {
    Type: type,
    Source: source ?? "",
    Target: target,
    ReadOnly: readOnly ?? false,
    BindOptions: bindOptions?.propagation === undefined ? undefined : { Propagation: bindOptions.propagation },
    TmpfsOptions: tmpfsOptions && { SizeBytes: tmpfsOptions.sizeBytes, Mode: tmpfsOptions.mode },
    VolumeOptions: volumeOptions && {
      NoCopy: volumeOptions.noCopy ?? false,
      Labels: labelMap(volumeOptions.labels),
      DriverConfig: volumeOptions.driverName && {
        Name: volumeOptions.driverName,
        Options: volumeOptions.driverOptions,
      },
      Subpath: volumeOptions.subpath,
    },
  };
  // dockerode's type requires every nested field, but the engine has defaults.
  return mount as MountSettings;
}

/** Volumes and host folders as `source:target[:options]`, excluding those from other containers. */
export function volumeBinds(volumes: readonly VolumeMount[]): string[] {
  return volumes.flatMap(({ hostPath, volumeName, containerPath, readOnly, selinuxRelabel }) => {
    if (containerPath === undefined) return [];
    const options = [readOnly === true ? "ro" : "rw", ...(selinuxRelabel === undefined ? [] : [selinuxRelabel])];
    const source = hostPath ?? volumeName;
    return [source === undefined ? containerPath : `${source}:${containerPath}:${options.join()}`];
  });
}
