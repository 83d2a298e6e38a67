import { mesosAgentPort } from "@drover/lib/ports";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import type { ImageName, ServiceName } from "../../stacks/settings/services";
import { appRegistryClient } from "../../templates/cloud-init/app-registry";
import { renderEnvFile } from "../../templates/cloud-init/env-file";
import { mesosAgent, mesosPrograms } from "../../templates/cloud-init/mesos-agent";
import { proxyVariables } from "../../templates/cloud-init/mirrors";
import { renderContainerUnit } from "../../templates/cloud-init/unit";
import { renderUserData } from "../../templates/cloud-init/user-data";
import { proxyCpus, proxyMemoryMb } from "../../templates/haproxy/settings";
import { renderSlaveProxy } from "../../templates/haproxy/slave-proxy";
import { sharedVolumeClient, waitForSharedVolume } from "../../templates/storage/shared-volume";
import { slaveAuth } from "../auth/machines";
import { confinedOptions } from "../confinement";
import { agentFolder, mesosSession, zooKeeperUrl } from "../core/ports";
import { mirrorsOf } from "../mirrors";
import { scaleSetExporter } from "../monitoring/machines";
import {
  edgeEnv,
  proxyCapabilities,
  proxyCommand,
  proxyConfigFile,
  proxyFolders,
  proxyPaths,
  waitForRoutes,
} from "../proxy/edge";
import { prepareMountFolder, volumesEnv, volumesOptions, waitForDriver } from "../storage/volume-driver";
import { firewallParts } from "./firewall";
import { joinParts, type MachineParts } from "./parts";

/** The inputs of a slave's user data. */
export interface SlaveArgs {
  environment: Environment;
  sshPublicKey: string;
  imageOf: (name: ImageName) => string;
  /** The cluster's CA certificate in PEM, for verifying the registry. */
  authority: string;
  /** What the cloud adds. */
  parts?: MachineParts;
}

/** The port at which apps reach each other by host name, on their own slave. */
export const slaveProxyPort = 80;

const proxyConfig = "/etc/drover/haproxy.cfg";

/** The agent's `--resources`, such as "cpus:4;mem:2048". It detects those that are not given. */
export function mesosResources({ cpus, memoryMb, diskMb, ports }: Environment["slave"]): string {
  const given = Object.entries({ cpus, mem: memoryMb, disk: diskMb }).filter(([, value]) => value !== undefined);
  const ranges = [...ports.map((port) => `${port}-${port}`), "31000-32000"];
  return [...given.map(([name, value]) => `${name}:${value}`), `ports:[${ranges.join(",")}]`].join(";");
}

/** The agent's `--attributes`, such as "rack:r1;zone:a". They always include `machine` and `zone`. */
export function mesosAttributes(slave: PlannedSlave): string {
  // An environment may override `machine`, but metrics and alerts need a name that is unique.
  const ownName = "machine" in slave.attributes && { drover_machine: slave.hostname };
  const all = { machine: slave.hostname, zone: slave.zone, ...slave.attributes, ...ownName };
  return Object.entries(all)
    .map(([name, value]) => `${name}:${value}`)
    .join(";");
}

function agentEnv(slave: PlannedSlave, environment: Environment): Record<string, string> {
  return {
    MESOS_MASTER: zooKeeperUrl(environment.core, "mesos"),
    MESOS_IP: slave.address,
    MESOS_PORT: String(mesosAgentPort),
    MESOS_HOSTNAME: slave.address,
    MESOS_HOSTNAME_LOOKUP: "false",
    MESOS_WORK_DIR: agentFolder,
    MESOS_RUNTIME_DIR: "/run/drover-mesos",
    MESOS_CONTAINERIZERS: "docker,mesos",
    // Time to pull a large image.
    MESOS_EXECUTOR_REGISTRATION_TIMEOUT: "5mins",
    // At start, Docker waits 15 s for the volume driver for each exited container with a volume.
    MESOS_DOCKER_REMOVE_DELAY: "1mins",
    MESOS_RESOURCES: mesosResources(environment.slave),
    MESOS_ATTRIBUTES: mesosAttributes(slave),
    MESOS_SYSTEMD_ENABLE_SUPPORT: "false",
    MESOS_LAUNCHER: "posix",
    MESOS_ISOLATION: "posix/cpu,posix/mem",
    MESOS_LAUNCHER_DIR: `${mesosPrograms}/libexec`,
    MESOS_DOCKER: `${mesosPrograms}/libexec/mesos-docker`,
    MESOS_ZK_SESSION_TIMEOUT: mesosSession,
    MESOS_REGISTRATION_BACKOFF_FACTOR: "250ms",
    // For the fetcher, which downloads tasks' URIs.
    ...proxyVariables(mirrorsOf(environment)),
  };
}

function folderOptions(folders: Readonly<Record<string, string>>): string[] {
  return Object.entries(folders).map(([host, container]) => `--volume=${host}:${container}`);
}

/** The user data that all machines of an environment share. */
export function commonUserData(environment: Environment, sshPublicKey: string) {
  return {
    domain: environment.domain,
    resolvers: environment.core.map(({ address }) => address),
    sshPublicKey,
    mirrors: mirrorsOf(environment),
  };
}

/** A slave's complete cloud-init user data. The slave finds the masters through ZooKeeper, and needs no other set-up. */
export function slaveUserData(slave: PlannedSlave, args: SlaveArgs): string {
  const { environment, sshPublicKey, imageOf } = args;
  const servers = environment.core.map(({ address }) => address);
  const volume = environment.sharedVolume.enabled
    ? sharedVolumeClient(servers, environment.sharedVolume.tls)
    : undefined;
  const parts = joinParts(
    firewallParts("slave", environment),
    args.parts,
    scaleSetExporter(environment, imageOf),
    volume,
  );
  const limits = (service: ServiceName, memoryMb: number, cpus: number) => ({
    memoryMb: environment.limits[service]?.memoryMb ?? memoryMb,
    cpus: environment.limits[service]?.cpus ?? cpus,
  });
  const proxyLimits = limits("haproxy", proxyMemoryMb, proxyCpus);
  const registry = environment.appRegistry ? appRegistryClient(args.authority, imageOf("registry")) : undefined;
  const agent = mesosAgent(imageOf("mesos"), [...(volume ? [waitForSharedVolume] : []), ...(registry?.prepare ?? [])]);
  const auth = environment.internalAuth ? slaveAuth : undefined;
  const configMount = `--volume=${proxyConfig}:${proxyConfigFile}:ro`;
  return renderUserData({
    ...commonUserData(environment, sshPublicKey),
    ...parts,
    hostname: slave.hostname,
    files: [
      ...(parts.files ?? []),
      ...agent.files,
      ...(registry?.files ?? []),
      {
        path: "/etc/drover/mesos-agent.env",
        content: renderEnvFile({ ...agentEnv(slave, environment), ...auth?.agent }),
      },
      {
        path: "/etc/drover/edge.env",
        content: renderEnvFile({ ...edgeEnv(slave.address, "slave", environment), ...auth?.edge }),
      },
      {
        path: "/etc/drover/volumes.env",
        content: renderEnvFile({ ...volumesEnv(slave, environment), ...auth?.volumes, ...parts.volumesEnv }),
        permissions: "0600",
      },
      {
        path: proxyConfig,
        content: renderSlaveProxy({ ...proxyPaths, httpPort: slaveProxyPort, cpus: proxyLimits.cpus }),
      },
    ],
    units: {
      ...parts.units,
      "volumes.service": renderContainerUnit({
        name: "volumes",
        description: "Docker volume driver for block volumes",
        image: imageOf("volumes"),
        options: [...volumesOptions(environment), ...(auth?.options ?? [])],
        prepare: [prepareMountFolder],
        ready: waitForDriver,
        ...limits("volumes", 256, 0.5),
        after: ["drover-resolver.service"],
      }),
      ...agent.units,
      "edge.service": renderContainerUnit({
        name: "edge",
        description: "Route controller for this slave's HAProxy",
        image: imageOf("edge"),
        options: [
          "--network=host",
          "--user=root",
          ...confinedOptions(),
          "--env-file=/etc/drover/edge.env",
          ...(auth?.options ?? []),
          configMount,
          ...folderOptions(proxyFolders),
        ],
        ...limits("edge", 256, 0.5),
      }),
      "haproxy.service": renderContainerUnit({
        name: "haproxy",
        description: "Service ports of Marathon's apps",
        image: imageOf("haproxy"),
        options: [
          "--network=host",
          "--user=root",
          ...confinedOptions(proxyCapabilities),
          configMount,
          ...folderOptions(proxyFolders),
        ],
        command: proxyCommand,
        prepare: [waitForRoutes],
        ...proxyLimits,
        after: ["edge.service"],
      }),
    },
  });
}
