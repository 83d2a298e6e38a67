import { mesosAgentPort } from "@drover/lib/ports";
import { scaledTimeout } from "@drover/lib/ready-timeout";
import type { Environment, PlannedSlave } from "../../stacks/environment";
import { mesosAgent, mesosPrograms, tasksCgroup } from "../../templates/cloud-init/mesos-agent";
import { proxyVariables } from "../../templates/cloud-init/mirrors";
import type { ConfigPart } from "../../templates/machine/config";
import { waitForSharedVolume } from "../../templates/storage/shared-volume";
import { slaveAuth } from "../auth/machines";
import { agentFolder, mesosSession, zooKeeperUrl } from "../core/ports";
import { mirrorsOf } from "../mirrors";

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

/** The variables of services/mesos/executors/mesos-limits.cpp. */
function limitVariables({ processes, reservedMemoryMb }: Environment["taskLimits"]): Record<string, string> {
  return {
    DROVER_TASK_CGROUP: tasksCgroup,
    DROVER_TASK_PROCESSES: String(processes),
    DROVER_RESERVED_MEMORY_MB: String(reservedMemoryMb),
    DROVER_ENFORCE_DISK: "true",
  };
}

/** A slave's Mesos agent. It finds the masters through ZooKeeper. */
export function agentPart(
  slave: PlannedSlave,
  environment: Environment,
  image: string,
  limitsTasks: boolean,
): ConfigPart {
  const env = {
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
    // A restarted agent kills the executors that have not reconnected by then. The default, 2 s, fails on a busy slave.
    // Mesos allows at most 15 s.
    MESOS_EXECUTOR_REREGISTRATION_TIMEOUT: `${Math.min(15, scaledTimeout(5, environment.readyTimeoutSeconds))}secs`,
    // At start, Docker waits 15 s for the volume driver for each exited container with a volume.
    MESOS_DOCKER_REMOVE_DELAY: "1mins",
    MESOS_RESOURCES: mesosResources(environment.slave),
    MESOS_ATTRIBUTES: mesosAttributes(slave),
    MESOS_SYSTEMD_ENABLE_SUPPORT: "false",
    MESOS_LAUNCHER: "posix",
    MESOS_ISOLATION: "posix/cpu,posix/mem",
    MESOS_LAUNCHER_DIR: `${mesosPrograms}/libexec`,
    MESOS_DOCKER: `${mesosPrograms}/libexec/mesos-docker`,
    MESOS_ZK_SESSION_TIMEOUT: mesosSession(environment),
    MESOS_REGISTRATION_BACKOFF_FACTOR: "250ms",
    // For the fetcher, which downloads tasks' URIs.
    ...proxyVariables(mirrorsOf(environment)),
    MESOS_GC_DELAY: `${Math.ceil(environment.retention.sandboxDays * 86_400)}secs`,
    ...(limitsTasks && limitVariables(environment.taskLimits)),
    ...(environment.internalAuth && slaveAuth.agent),
  };
  return mesosAgent({ image, env, before: environment.sharedVolume.enabled ? [waitForSharedVolume] : [] });
}
