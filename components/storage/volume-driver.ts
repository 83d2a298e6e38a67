import { volumesPort } from "@drover/lib/ports";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import { ofTheMachine } from "../../templates/firewall/task-walls";
import { confinedOptions } from "../confinement";
import { zooKeeperUrl } from "../core/ports";

/** Where each volume is mounted, at a folder of its name. */
export const mountFolder = "/var/lib/drover/volumes";

const pluginFolder = "/run/docker/plugins";

/** The driver asks Docker which containers use a volume. */
const dockerSocket = "/run/docker.sock";

/** To mount, to make devices, to find and end who uses a volume, and to work in file systems that are a task's. */
const capabilities = ["SYS_ADMIN", "MKNOD", "SYS_PTRACE", "KILL", "DAC_OVERRIDE", "FOWNER"];

/** The environment of services/volumes on a slave. */
export function volumesEnv(slave: PlannedSlave, environment: Environment): Record<string, string> {
  return {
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

/** Options of `docker run`: its mounts appear on the machine, and it sees the processes that use them. */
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
    ...(environment.internalAuth ? [ofTheMachine] : []),
    ...cloudFacts(environment).volumes.options,
  ];
}

/** A folder from which mounts spread: into the driver's container and back out of it. */
export const prepareMountFolder = `mkdir -p ${mountFolder} ${pluginFolder}; mountpoint -q ${mountFolder} || mount --bind ${mountFolder} ${mountFolder}; mount --make-rshared ${mountFolder}; rm -f ${pluginFolder}/drover.sock ${pluginFolder}/rexray.sock`;

/** The driver takes calls. A driver that cannot start must not keep the agent from starting for ever. */
export const driverAnswers = `timeout 120 sh -c "until [ -S ${pluginFolder}/rexray.sock ]; do sleep 0.2; done"`;
