import type { Instance } from "@drover/lib/marathon/model/instance";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { HealthCheck, TaskFailure } from "@drover/lib/marathon/types";
import type { TaskStatus } from "@drover/lib/mesos/types";
import { exitMessage } from "@drover/lib/verdict/reasons";

/** The terminal states that are recorded as `lastTaskFailure`. */
export const failureStates = [
  "TASK_FAILED",
  "TASK_ERROR",
  "TASK_LOST",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
];

/**
 * Describes a task's exit in the format of `lastTaskFailure`.
 * @param spec the definition that the task was started from
 */
export function exitOf(instance: Instance, spec: RunSpec | undefined, status: TaskStatus, now: Date): TaskFailure {
  const isUnhealthy = status.state === "TASK_KILLED" && status.healthy === false;
  const checks = isUnhealthy
    ? (spec?.healthChecks.filter(({ protocol }) => /^(MESOS_|COMMAND)/.test(protocol)) ?? [])
    : [];
  const container = instance.containers?.find(({ taskId }) => taskId === status.task_id.value)?.name;
  const message =
    checks.length > 0
      ? `${checks.map(checkName).join(" or ")} failed`
      : exitMessage(status, spec && limitsOf(spec, container));
  return {
    appId: instance.appId,
    host: instance.host,
    message: container ? `container ${container}: ${message || status.state}` : message,
    slaveId: instance.agentId,
    state: status.state,
    taskId: status.task_id.value,
    timestamp: now.toISOString(),
    version: instance.version,
  };
}

export function checkName({ protocol, path }: HealthCheck): string {
  return `${protocol} health check${path && protocol.includes("HTTP") ? ` of ${path}` : ""}`;
}

/** The limits of an app's task or a pod's container, in MB. */
function limitsOf(spec: RunSpec, containerName: string | undefined): { mem?: number; disk?: number } {
  const container = isPod(spec) ? spec.pod.containers.find(({ name }) => name === containerName) : undefined;
  const { mem, disk, resourceLimits } = isPod(spec) ? { ...container, ...container?.resources } : spec;
  const limit = resourceLimits?.mem ?? mem;
  return { mem: limit === "unlimited" ? undefined : limit, disk };
}
