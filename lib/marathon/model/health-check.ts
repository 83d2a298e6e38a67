import type { HealthCheck, HealthCheckProtocol } from "../types";

/** The executor runs COMMAND and MESOS_* checks on the agent; Marathon's leader runs the others. */
export function isMesosCheck(protocol: HealthCheckProtocol): boolean {
  return protocol === "COMMAND" || protocol.startsWith("MESOS_");
}

/** Mesos runs one health check per task, so only an app's first Mesos check is used, as upstream does. */
export function isUnusedCheck(checks: readonly HealthCheck[], index: number): boolean {
  const byMesos = checks.map(({ protocol }) => isMesosCheck(protocol));
  return byMesos[index] === true && byMesos.indexOf(true) !== index;
}

/** True when the check refers to one of the app's ports by index. */
export function usesPort(check: HealthCheck): boolean {
  return check.protocol !== "COMMAND" && check.port === undefined;
}

/** Marathon's first health check of a port. */
export function checkOf(checks: readonly HealthCheck[], index: number): HealthCheck | undefined {
  return checksOf(checks, index)[0];
}

export function checksOf(checks: readonly HealthCheck[], index: number): HealthCheck[] {
  return checks.filter(({ port, portIndex = 0 }) => port === undefined && portIndex === index);
}
