import { cpusText } from "@drover/lib/docker-cpus";
import type { ReadBack } from "../resources/read-back";
import type { ContainerInputs } from "../schema/container";
import type { ContainerInfo, ContainerState } from "./read-parts";
import * as parts from "./read-parts";

const MB = 1024 * 1024;

type Fields = ReadBack<ContainerInfo, ContainerState>;

const megabytes = (bytes = 0) => (bytes > 0 ? Math.floor(bytes / MB) : bytes);

/** Reads a field back only if the program set it. */
const ifGiven =
  (name: keyof ContainerInputs, read: Fields[string]): Fields[string] =>
  (info, known) =>
    isGiven(known[name]) ? read(info, known) : known[name];

const isGiven = (value: unknown) => (typeof value === "object" ? Object.keys(value ?? {}).length > 0 : Boolean(value));

/**
 * The container fields that the official plugin reads back, in its format. A program that spells a value differently
 * shows a change on every update. All other fields keep the program's values.
 */
export const containerReadBack: Fields = {
  bridge: ({ NetworkSettings }) => NetworkSettings.Bridge,
  capabilities: ({ HostConfig: { CapAdd, CapDrop } }, known) =>
    isGiven(CapAdd) || isGiven(CapDrop) ? { adds: CapAdd, drops: CapDrop } : known.capabilities,
  command: ({ Config }) => Config.Cmd,
  cpuSet: ({ HostConfig }) => HostConfig.CpusetCpus,
  cpuShares: ({ HostConfig }) => HostConfig.CpuShares,
  cpus: ({ HostConfig: { NanoCpus = 0 } }, known) => (NanoCpus > 0 ? cpusText(NanoCpus / 1e9) : known.cpus),
  deviceCgroupRules: ({ HostConfig }) => HostConfig.DeviceCgroupRules,
  deviceReadBps: ({ HostConfig }) => parts.rates(HostConfig.BlkioDeviceReadBps),
  deviceReadIops: ({ HostConfig }) => parts.rates(HostConfig.BlkioDeviceReadIOps),
  deviceWriteBps: ({ HostConfig }) => parts.rates(HostConfig.BlkioDeviceWriteBps),
  deviceWriteIops: ({ HostConfig }) => parts.rates(HostConfig.BlkioDeviceWriteIOps),
  devices: ifGiven("devices", ({ HostConfig }, { devices = [] }) => parts.devices(HostConfig.Devices, devices)),
  dns: ({ HostConfig }) => HostConfig.Dns,
  dnsOpts: ({ HostConfig }) => HostConfig.DnsOptions,
  dnsSearches: ({ HostConfig }) => HostConfig.DnsSearch,
  domainname: ({ Config }) => Config.Domainname,
  entrypoints: ({ Config }) => Config.Entrypoint,
  exitCode: ({ State }, known) => (State.Running ? known.exitCode : State.ExitCode),
  groupAdds: ({ HostConfig }) => HostConfig.GroupAdd,
  healthcheck: ({ Config }, known) => (Config.Healthcheck ? parts.healthcheck(Config.Healthcheck) : known.healthcheck),
  hostname: ({ Config }) => Config.Hostname,
  hosts: ({ HostConfig }) => parts.hosts(HostConfig.ExtraHosts),
  image: (info, { image = "" }) => (image.startsWith("sha256:") ? info.Image : info.Config.Image),
  init: ({ HostConfig }) => HostConfig.Init ?? false,
  ipcMode: ({ HostConfig }) => HostConfig.IpcMode,
  logDriver: ({ HostConfig }) => HostConfig.LogConfig?.Type,
  logOpts: ifGiven("logOpts", ({ HostConfig }) => HostConfig.LogConfig?.Config),
  maxRetryCount: ({ HostConfig }) => HostConfig.RestartPolicy?.MaximumRetryCount,
  memory: ({ HostConfig }) => megabytes(HostConfig.Memory),
  memoryReservation: ({ HostConfig }) => megabytes(HostConfig.MemoryReservation),
  // The engine's default is twice the memory, or -1 when it cannot limit swap.
  memorySwap: ({ HostConfig }) => megabytes(HostConfig.MemorySwap),
  // A stopped container then shows a diff, and the next update starts it.
  mustRun: ({ State }, { mustRun = true }) => mustRun && State.Running,
  name: ({ Name }) => Name.replace(/^\//, ""),
  networkDatas: ({ NetworkSettings }) => parts.networkDatas(NetworkSettings.Networks),
  networkMode: ({ HostConfig: { NetworkMode } }, { networkMode, networksAdvanced = [] }) =>
    // Earlier versions of this plugin used a container's first network as its network mode.
    networksAdvanced.some(({ name }) => name === NetworkMode) ? networkMode : NetworkMode,
  pidMode: ifGiven("pidMode", ({ HostConfig }) => HostConfig.PidMode),
  // `linux`, without the architecture that the program may have set.
  platform: ({ Platform }) => Platform,
  ports: ifGiven("ports", ({ State, NetworkSettings }, { ports, mustRun }) =>
    State.Running || mustRun !== false ? parts.ports(NetworkSettings.Ports) : ports,
  ),
  privileged: ({ HostConfig }) => HostConfig.Privileged,
  publishAllPorts: ({ HostConfig }) => HostConfig.PublishAllPorts,
  readOnly: ({ HostConfig }) => HostConfig.ReadonlyRootfs,
  restart: ({ HostConfig }) => HostConfig.RestartPolicy?.Name,
  runtime: ({ HostConfig }) => HostConfig.Runtime,
  securityOpts: ({ HostConfig }) => HostConfig.SecurityOpt,
  shmSize: ({ HostConfig }) => megabytes(HostConfig.ShmSize),
  stdinOpen: ({ Config }) => Config.OpenStdin,
  stopSignal: ({ Config }) => Config.StopSignal,
  stopTimeout: ({ Config }) => Config.StopTimeout,
  storageOpts: ({ HostConfig }) => HostConfig.StorageOpt,
  sysctls: ({ HostConfig }) => HostConfig.Sysctls,
  tmpfs: ({ HostConfig }) => HostConfig.Tmpfs,
  tty: ({ Config }) => Config.Tty,
  ulimits: ifGiven("ulimits", ({ HostConfig }) => parts.ulimits(HostConfig.Ulimits)),
  user: ({ Config }) => Config.User,
  usernsMode: ({ HostConfig }) => HostConfig.UsernsMode,
  workingDir: ({ Config }) => Config.WorkingDir,
};
