import type { ContainerCreateOptions, HostConfig, MountSettings } from "dockerode";
import type { ContainerInputs } from "../schema/container";
import type { Mount, VolumeMount } from "../schema/container-parts";
import { labelMap } from "../schema/labels";
import { parseDuration } from "../schema/rules";

const MB = 1024 * 1024;

/** The inputs that the engine can change on a running container; all of them are always sent together. */
export type ResourceLimits = Pick<
  HostConfig,
  | "CpuPeriod"
  | "CpuQuota"
  | "CpusetCpus"
  | "CpuShares"
  | "Memory"
  | "MemoryReservation"
  | "MemorySwap"
  | "RestartPolicy"
>;

/** Converts resource limits and the restart policy to the engine's format, with sizes in bytes. */
export function resourceLimits(inputs: ContainerInputs): ResourceLimits {
  const withCpus = inputs.cpus !== undefined;
  return {
    CpuPeriod: withCpus ? undefined : inputs.cpuPeriod,
    CpuQuota: withCpus ? undefined : inputs.cpuQuota,
    CpusetCpus: inputs.cpuSet,
    CpuShares: inputs.cpuShares,
    Memory: bytes(inputs.memory),
    MemoryReservation: bytes(inputs.memoryReservation),
    // If omitted, the engine keeps the old limit and rejects more memory than that. -1 means unlimited.
    MemorySwap: inputs.memorySwap === -1 ? -1 : bytes(inputs.memorySwap),
    // An auto-removed container cannot have a restart policy, not even "no".
    RestartPolicy:
      inputs.rm === true ? undefined : { Name: inputs.restart ?? "no", MaximumRetryCount: inputs.maxRetryCount ?? 0 },
  };
}

function bytes(mb: number | undefined): number | undefined {
  return mb === undefined ? undefined : mb * MB;
}

/** Converts inputs to the engine's create request. `labels` are added to the inputs' labels. */
export function createBody(inputs: ContainerInputs, labels: Record<string, string>): ContainerCreateOptions {
  return {
    Image: inputs.image,
    Hostname: inputs.hostname,
    Domainname: inputs.domainname,
    User: inputs.user,
    Env: inputs.envs,
    Cmd: inputs.command,
    Entrypoint: inputs.entrypoints,
    WorkingDir: inputs.workingDir,
    Labels: { ...labelMap(inputs.labels), ...labels },
    Tty: inputs.tty,
    OpenStdin: inputs.stdinOpen,
    StopSignal: inputs.stopSignal,
    StopTimeout: inputs.stopTimeout,
    Healthcheck: healthcheck(inputs.healthcheck),
    ExposedPorts: Object.fromEntries((inputs.ports ?? []).map((port) => [portKey(port), {}])),
    HostConfig: hostConfig(inputs),
  };
}

/** Added in API 1.41, and missing from dockerode's types. */
interface CgroupNamespace {
  CgroupnsMode?: string | undefined;
}

function hostConfig(inputs: ContainerInputs): HostConfig & CgroupNamespace {
  return {
    ...resourceLimits(inputs),
    ...(inputs.cpus === undefined ? {} : { NanoCpus: Math.round(Number(inputs.cpus) * 1e9) }),
    NetworkMode: inputs.networkMode,
    PortBindings: portBindings(inputs.ports ?? []),
    PublishAllPorts: inputs.publishAllPorts,
    Binds: volumeBinds(inputs.volumes ?? []),
    VolumesFrom: (inputs.volumes ?? []).flatMap(({ fromContainer, readOnly }) =>
      fromContainer === undefined ? [] : [`${fromContainer}:${readOnly === true ? "ro" : "rw"}`],
    ),
    Mounts: (inputs.mounts ?? []).map(mountBody),
    Tmpfs: inputs.tmpfs,
    Devices: (inputs.devices ?? []).map(({ hostPath, containerPath, permissions }) => ({
      PathOnHost: hostPath,
      PathInContainer: containerPath ?? hostPath,
      CgroupPermissions: permissions ?? "rwm",
    })),
    DeviceCgroupRules: inputs.deviceCgroupRules,
    DeviceRequests: deviceRequests(inputs),
    BlkioDeviceReadBps: rates(inputs.deviceReadBps),
    BlkioDeviceReadIOps: rates(inputs.deviceReadIops),
    BlkioDeviceWriteBps: rates(inputs.deviceWriteBps),
    BlkioDeviceWriteIOps: rates(inputs.deviceWriteIops),
    CapAdd: inputs.capabilities?.adds,
    CapDrop: inputs.capabilities?.drops,
    CgroupParent: inputs.cgroupParent,
    CgroupnsMode: inputs.cgroupnsMode,
    Dns: inputs.dns,
    DnsOptions: inputs.dnsOpts,
    DnsSearch: inputs.dnsSearches,
    ExtraHosts: inputs.hosts?.map(({ host, ip }) => `${host}:${ip}`),
    GroupAdd: inputs.groupAdds,
    Init: inputs.init ?? false,
    IpcMode: inputs.ipcMode,
    PidMode: inputs.pidMode,
    UsernsMode: inputs.usernsMode,
    LogConfig: { Type: inputs.logDriver ?? "", Config: inputs.logOpts ?? {} },
    Privileged: inputs.privileged,
    ReadonlyRootfs: inputs.readOnly,
    Runtime: inputs.runtime,
    SecurityOpt: inputs.securityOpts,
    ShmSize: inputs.shmSize === undefined ? undefined : inputs.shmSize * MB,
    StorageOpt: inputs.storageOpts,
    Sysctls: inputs.sysctls,
    Ulimits: inputs.ulimits?.map(({ name, hard, soft }) => ({ Name: name, Hard: hard, Soft: soft })),
    // With `attach`, the logs and exit code are read after the exit, so the plugin removes the container itself.
    AutoRemove: inputs.rm === true && inputs.attach !== true,
  };
}

type Port = NonNullable<ContainerInputs["ports"]>[number];

/** The engine's key of a port: `80/tcp`. */
export function portKey({ internal, protocol }: Port): string {
  return `${internal}/${protocol ?? "tcp"}`;
}

function portBindings(ports: Port[]): Record<string, { HostIp: string; HostPort: string }[]> {
  const bindings: Record<string, { HostIp: string; HostPort: string }[]> = {};
  for (const port of ports) {
    const key = portKey(port);
    bindings[key] ??= [];
    bindings[key].push({ HostIp: port.ip ?? "0.0.0.0", HostPort: port.external?.toString() ?? "" });
  }
  return bindings;
}

function rates(limits: ContainerInputs["deviceReadBps"]): { Path: string; Rate: number }[] | undefined {
  return limits?.map(({ path, rate }) => ({ Path: path, Rate: rate }));
}

function deviceRequests({ deviceRequests, gpus }: ContainerInputs): HostConfig["DeviceRequests"] {
  const requests = (deviceRequests ?? []).map(({ driver, count, deviceIds, capabilities, options }) => ({
    Driver: driver ?? "",
    Count: count ?? 0,
    DeviceIDs: deviceIds,
    Capabilities: capabilities === undefined ? undefined : [capabilities],
    Options: options,
  }));
  if (gpus === undefined) return requests;
  const ids = gpus === "all" ? undefined : gpus.slice("device=".length).split(",");
  return [
    ...requests,
    { Driver: "", Count: ids === undefined ? -1 : 0, DeviceIDs: ids, Capabilities: [["gpu"]], Options: {} },
  ];
}

function healthcheck(check: ContainerInputs["healthcheck"]): ContainerCreateOptions["Healthcheck"] {
  if (check === undefined) return undefined;
  const nanoseconds = (text: string | undefined) => parseDuration(text ?? "0s") ?? 0;
  const startInterval = nanoseconds(check.startInterval);
  return {
    Test: check.tests,
    Interval: nanoseconds(check.interval),
    Timeout: nanoseconds(check.timeout),
    StartPeriod: nanoseconds(check.startPeriod),
    Retries: check.retries ?? 0,
    // Engines before 25 do not support it.
    ...(startInterval === 0 ? {} : { StartInterval: startInterval }),
  };
}

/** Converts a mount to the engine's format. */
function mountBody({ type, source, target, readOnly, bindOptions, volumeOptions, tmpfsOptions }: Mount): MountSettings {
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
function volumeBinds(volumes: readonly VolumeMount[]): string[] {
  return volumes.flatMap(({ hostPath, volumeName, containerPath, readOnly, selinuxRelabel }) => {
    if (containerPath === undefined) return [];
    const options = [readOnly === true ? "ro" : "rw", ...(selinuxRelabel === undefined ? [] : [selinuxRelabel])];
    const source = hostPath ?? volumeName;
    return [source === undefined ? containerPath : `${source}:${containerPath}:${options.join()}`];
  });
}
