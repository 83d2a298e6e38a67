import type { Instance } from "@drover/lib/marathon/model/instance";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { HealthCheck, TaskFailure } from "@drover/lib/marathon/types";
import type { TaskStatus } from "@drover/lib/mesos/types";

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
  return {
    appId: instance.appId,
    host: instance.host,
    message:
      checks.length > 0
        ? `${checks.map(checkName).join(" or ")} failed`
        : messageOf(status, spec && memoryLimitOf(instance, spec, status.task_id.value)),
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

/** Older executors, which keep running after an upgrade, report an out-of-memory kill only in the status's reason. */
function messageOf({ message = "", reason }: TaskStatus, limitMb: number | undefined): string {
  if (reason !== "REASON_CONTAINER_LIMITATION_MEMORY" || /memory limit/i.test(message)) return message;
  const cause = limitMb === undefined ? "out of memory" : `out of memory (memory limit: ${limitMb} MB)`;
  return message === "" ? cause : `${message}: ${cause}`;
}

function memoryLimitOf({ containers = [] }: Instance, spec: RunSpec, taskId: string): number | undefined {
  const container = isPod(spec)
    ? spec.pod.containers[containers.findIndex((each) => each.taskId === taskId)]
    : undefined;
  const limit = isPod(spec)
    ? (container?.resourceLimits?.mem ?? container?.resources.mem)
    : (spec.resourceLimits?.mem ?? spec.mem);
  return limit === "unlimited" ? undefined : limit;
}
