import { edgePort } from "@drover/lib/ports";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import type { ImageName, ServiceName } from "../../stacks/settings/services";
import { renderEnvFile } from "../../templates/cloud-init/env-file";
import { renderContainerUnit } from "../../templates/cloud-init/unit";
import { HEALTH_PATH, proxyCpus, proxyMemoryMb } from "../../templates/haproxy/settings";
import { renderSlaveProxy } from "../../templates/haproxy/slave-proxy";
import { type ConfigPart, restart } from "../../templates/machine/config";
import { slaveAuth } from "../auth/machines";
import { confinedOptions } from "../confinement";
import {
  edgeEnv,
  proxyCapabilities,
  proxyCommand,
  proxyConfigFile,
  proxyFolders,
  proxyPaths,
  waitForRoutes,
} from "../proxy/edge";
import { driverListens, prepareMountFolder, volumesEnv, volumesOptions, waitForDriver } from "../storage/volume-driver";

export interface SlaveServiceArgs {
  environment: Environment;
  imageOf: (name: ImageName) => string;
  /** The variables that the cloud adds for the volume driver. */
  volumesEnv?: Readonly<Record<string, string>>;
}

/** The port at which apps reach each other by host name, on their own slave. */
export const slaveProxyPort = 80;

const proxyConfig = "/etc/drover/haproxy.cfg";

/** The mounts that HAProxy and the route controller share. */
const proxyMounts = [
  `--volume=${proxyConfig}:${proxyConfigFile}:ro`,
  ...Object.entries(proxyFolders).map(([host, container]) => `--volume=${host}:${container}`),
];

/** The Docker volume driver for block volumes. */
export function volumeDriverPart(slave: PlannedSlave, args: SlaveServiceArgs): ConfigPart {
  const { environment } = args;
  const image = args.imageOf("volumes");
  const auth = authOf(environment);
  const env = { ...volumesEnv(slave, environment), ...auth?.volumes, ...args.volumesEnv };
  return {
    name: "volumes",
    images: [image],
    files: [{ path: "/etc/drover/volumes.env", content: renderEnvFile(env), permissions: "0600" }],
    units: {
      "volumes.service": renderContainerUnit({
        name: "volumes",
        description: "Docker volume driver for block volumes",
        image,
        options: [...volumesOptions(environment), ...(auth?.options ?? [])],
        prepare: [prepareMountFolder],
        ready: waitForDriver,
        ...limitsOf(environment, "volumes", 256, 0.5),
        after: ["drover-resolver.service"],
      }),
    },
    check: driverListens,
  };
}

/** The route controller (edge) of the slave's HAProxy. */
export function edgePart(slave: PlannedSlave, { environment, imageOf }: SlaveServiceArgs): ConfigPart {
  const image = imageOf("edge");
  const auth = authOf(environment);
  const env = { ...edgeEnv(slave.address, "slave", environment), ...auth?.edge };
  return {
    name: "edge",
    images: [image],
    files: [{ path: "/etc/drover/edge.env", content: renderEnvFile(env) }],
    units: {
      "edge.service": renderContainerUnit({
        name: "edge",
        description: "Route controller for this slave's HAProxy",
        image,
        options: [
          "--network=host",
          "--user=root",
          ...confinedOptions(),
          "--env-file=/etc/drover/edge.env",
          ...(auth?.options ?? []),
          ...proxyMounts,
        ],
        ...limitsOf(environment, "edge", 256, 0.5),
      }),
    },
    // 503 means that it has not synced yet, which depends on Marathon and HAProxy.
    check: httpCheck(slave.address, edgePort, "/ping", "200|503"),
  };
}

/** The HAProxy that serves apps' service ports and host names on the slave. */
export function proxyPart({ environment, imageOf }: SlaveServiceArgs): ConfigPart {
  const image = imageOf("haproxy");
  const limits = limitsOf(environment, "haproxy", proxyMemoryMb, proxyCpus);
  return {
    name: "haproxy",
    images: [image],
    files: [
      {
        path: proxyConfig,
        content: renderSlaveProxy({ ...proxyPaths, httpPort: slaveProxyPort, cpus: limits.cpus }),
        // The route controller validates routes against this file, and a mounted file does not follow a rename.
        onChange: restart("edge.service", "haproxy.service"),
      },
    ],
    units: {
      "haproxy.service": renderContainerUnit({
        name: "haproxy",
        description: "Service ports of Marathon's apps",
        image,
        options: ["--network=host", "--user=root", ...confinedOptions(proxyCapabilities), ...proxyMounts],
        command: proxyCommand,
        prepare: [waitForRoutes],
        ...limits,
        after: ["edge.service"],
      }),
    },
    check: httpCheck("127.0.0.1", slaveProxyPort, HEALTH_PATH, "200"),
  };
}

function authOf(environment: Environment) {
  return environment.internalAuth ? slaveAuth : undefined;
}

function limitsOf(environment: Environment, service: ServiceName, memoryMb: number, cpus: number) {
  return {
    memoryMb: environment.limits[service]?.memoryMb ?? memoryMb,
    cpus: environment.limits[service]?.cpus ?? cpus,
  };
}

/** A shell command that requests a path with bash, because a machine may have no curl. @param statuses such as "200|503" */
function httpCheck(address: string, port: number, path: string, statuses: string): string {
  const request = `exec 3<>/dev/tcp/${address}/${port} && printf "GET ${path} HTTP/1.0\\r\\n\\r\\n" >&3`;
  return `timeout 3 bash -c '${request} && read -r _ status _ <&3 && [[ $status =~ ^(${statuses})$ ]]'`;
}
