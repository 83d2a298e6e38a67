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
import {
  edgeEnv,
  proxyCapabilities,
  proxyCommand,
  proxyConfigFile,
  proxyFolders,
  proxyPaths,
  routesAreThere,
} from "../proxy/edge";
import { driverAnswers, prepareMountFolder, volumesEnv, volumesOptions } from "../storage/volume-driver";
import { joinParts, type MachineParts } from "./parts";
import { wallsOf } from "./walls";

/** What a slave is made from besides its environment. */
export interface SlaveArgs {
  environment: Environment;
  sshPublicKey: string;
  imageOf: (name: ImageName) => string;
  /** PEM of the cluster's authority, which the registry on Marathon is known by. */
  authority: string;
  /** What the cloud adds. */
  parts?: MachineParts;
}

/** Apps on a slave reach each other by host name at this port of their own machine. */
export const slaveProxyPort = 80;

const proxyConfig = "/etc/drover/haproxy.cfg";

/** "cpus:4;mem:2048;…": what the slave offers. The agent detects what is not given. */
export function mesosResources({ cpus, memoryMb, diskMb, ports }: Environment["slave"]): string {
  const given = Object.entries({ cpus, mem: memoryMb, disk: diskMb }).filter(([, value]) => value !== undefined);
  const ranges = [...ports.map((port) => `${port}-${port}`), "31000-32000"];
  return [...given.map(([name, value]) => `${name}:${value}`), `ports:[${ranges.join(",")}]`].join(";");
}

/** "rack:r1;zone:a": what constraints can ask for. The machine's own name and zone are always there. */
export function mesosAttributes(slave: PlannedSlave): string {
  const all = { machine: slave.hostname, zone: slave.zone, ...slave.attributes };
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
    // An engine that starts waits 15 s for the volume driver for each ended container of the same volume.
    MESOS_DOCKER_REMOVE_DELAY: "1mins",
    MESOS_RESOURCES: mesosResources(environment.slave),
    MESOS_ATTRIBUTES: mesosAttributes(slave),
    MESOS_SYSTEMD_ENABLE_SUPPORT: "false",
    MESOS_LAUNCHER: "posix",
    MESOS_ISOLATION: "posix/cpu,posix/mem",
    MESOS_LAUNCHER_DIR: `${mesosPrograms}/libexec`,
    MESOS_ZK_SESSION_TIMEOUT: mesosSession,
    MESOS_REGISTRATION_BACKOFF_FACTOR: "250ms",
    // For the fetcher, which gets what tasks name.
    ...proxyVariables(mirrorsOf(environment)),
  };
}

function folderOptions(folders: Readonly<Record<string, string>>): string[] {
  return Object.entries(folders).map(([host, container]) => `--volume=${host}:${container}`);
}

/** What the user data of all machines of an environment has. */
export function common(environment: Environment, sshPublicKey: string) {
  return {
    domain: environment.domain,
    resolvers: environment.core.map(({ address }) => address),
    sshPublicKey,
    mirrors: mirrorsOf(environment),
  };
}

/** Everything a slave is, as cloud-init user data: it joins by ZooKeeper, and nobody ever logs in to set it up. */
export function slaveUserData(slave: PlannedSlave, args: SlaveArgs): string {
  const { environment, sshPublicKey, imageOf } = args;
  const servers = environment.core.map(({ address }) => address);
  const volume = environment.sharedVolume.enabled
    ? sharedVolumeClient(servers, environment.sharedVolume.tls)
    : undefined;
  const parts = joinParts(wallsOf("slave", environment), args.parts, volume);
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
    ...common(environment, sshPublicKey),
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
        ready: driverAnswers,
        ...limits("volumes", 256, 0.5),
        after: ["drover-resolver.service"],
      }),
      ...agent.units,
      "edge.service": renderContainerUnit({
        name: "edge",
        description: "Routes of Marathon's tasks for this slave's HAProxy",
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
        prepare: [routesAreThere],
        ...proxyLimits,
        after: ["edge.service"],
      }),
    },
  });
}
