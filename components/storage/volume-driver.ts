import { volumesPort } from "@drover/lib/ports";
import { readyTimeout, scaledTimeout } from "@drover/lib/ready-timeout";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import { systemCgroupOption } from "../../templates/firewall/task-isolation";
import { confinedOptions } from "../confinement";
import { zooKeeperUrl } from "../core/ports";

/** Each volume is mounted in a folder of its name under this one. */
export const mountFolder = "/var/lib/drover/volumes";

const pluginFolder = "/run/docker/plugins";

/** The driver asks Docker which containers use a volume. */
const dockerSocket = "/run/docker.sock";

/** To mount, create device nodes, find and kill a volume's users, and access files that tasks own. */
const capabilities = ["SYS_ADMIN", "MKNOD", "SYS_PTRACE", "KILL", "DAC_OVERRIDE", "FOWNER"];

/** The variables of services/volumes on a slave. */
export function volumesEnv(slave: PlannedSlave, environment: Environment): Record<string, string> {
  const { readyTimeoutSeconds, images } = environment;
  // The image of an earlier release would reject the variable.
  const isSlow = readyTimeoutSeconds > readyTimeout.defaultSeconds && !images.volumes;
  return {
    ...(isSlow && { VOLUMES_USAGE_TIMEOUT_SECONDS: String(scaledTimeout(7, readyTimeoutSeconds)) }),
    VOLUMES_BACKEND: cloudFacts(environment).volumes.backend,
    VOLUMES_ZK: zooKeeperUrl(environment.core, "drover/volumes"),
    VOLUMES_SLAVE: slave.hostname,
    VOLUMES_LISTEN: `${slave.address}:${volumesPort}`,
    VOLUMES_CLUSTER: environment.name,
    VOLUMES_DOCKER_SOCKET: dockerSocket,
    VOLUMES_GRACE_SECONDS: String(environment.volumes.graceSeconds),
    VOLUMES_DEFAULT_SIZE_GB: String(environment.volumes.defaultSizeGb),
  };
}

/** The driver's `docker run` options. Its mounts propagate to the machine, and it sees the machine's processes. */
export function volumesOptions(environment: Environment): string[] {
  return [
    "--network=host",
    "--pid=host",
    ...confinedOptions(capabilities),
    "--tmpfs=/run",
    "--security-opt=seccomp=unconfined",
    "--security-opt=apparmor=unconfined",
    "--env-file=/etc/drover/volumes.env",
    `--volume=${mountFolder}:${mountFolder}:rshared`,
    `--volume=${pluginFolder}:${pluginFolder}`,
    `--volume=${dockerSocket}:${dockerSocket}`,
    ...(environment.internalAuth ? [systemCgroupOption] : []),
    ...cloudFacts(environment).volumes.options,
  ];
}

/** Makes the mount folder a shared mount, so that mounts propagate into and out of the driver's container. */
export const prepareMountFolder = `mkdir -p ${mountFolder} ${pluginFolder}; mountpoint -q ${mountFolder} || mount --bind ${mountFolder} ${mountFolder}; mount --make-rshared ${mountFolder}; rm -f ${pluginFolder}/drover.sock ${pluginFolder}/rexray.sock`;

/** Succeeds once the driver has adopted the mounts of its predecessor, and serves Docker. */
export const driverListens = `[ -S ${pluginFolder}/rexray.sock ]`;
