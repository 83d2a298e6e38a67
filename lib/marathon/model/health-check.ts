import type { HealthCheck, HealthCheckProtocol } from "../types";

/** COMMAND and MESOS_* checks are done by the executor on the agent, the others by Marathon's leader. */
export function isMesosCheck(protocol: HealthCheckProtocol): boolean {
  return protocol === "COMMAND" || protocol.startsWith("MESOS_");
}

/** Mesos runs one health check per task. Of an app's Mesos checks only the first counts, as upstream. */
export function isUnusedCheck(checks: readonly HealthCheck[], index: number): boolean {
  const byMesos = checks.map(({ protocol }) => isMesosCheck(protocol));
  return byMesos[index] === true && byMesos.indexOf(true) !== index;
}

/** True when the check refers to one of the app's ports by index. */
export function usesPort(check: HealthCheck): boolean {
  return check.protocol !== "COMMAND" && check.port === undefined;
}
