import type { ServiceRow, SlaveRow } from "../../live/rows";
import type { Status } from "../../live/task-states";

const serviceNames: Record<string, string> = {
  zookeeper: "ZooKeeper",
  haproxy: "Ingress proxy",
  edge: "Route controller",
  mesos: "Mesos",
  marathon: "Marathon",
  chronos: "Chronos",
};

/** The display name of a core service. */
export const serviceName = (name: string): string => serviceNames[name] ?? name;

/** "2 of 3 up": red when the service is unavailable, and amber when it has lost redundancy. */
export function serviceStatus({ elects, members, leader }: ServiceRow): Status {
  const up = members.filter(({ answers }) => answers).length;
  const label = `${up} of ${members.length} up`;
  if (up === 0 || (elects && !leader)) return { label, tone: "bad" };
  return { label, tone: up < members.length ? "warn" : "good" };
}

const slaveStatuses: Record<SlaveRow["state"], Status> = {
  active: { label: "active", tone: "good" },
  drained: { label: "drained", tone: "warn" },
  silent: { label: "disconnected", tone: "bad" },
};

export function slaveStatus({ state, isDraining }: SlaveRow): Status {
  return isDraining ? { label: "draining", tone: "warn" } : slaveStatuses[state];
}

/** The status of a service on one core machine. */
export function memberStatus({ elects, members, leader }: ServiceRow, name: string): Status {
  if (!members.find(({ machine }) => machine === name)?.answers) return { label: "down", tone: "bad" };
  if (!elects) return { label: "up", tone: "good" };
  return leader === name ? { label: "leader", tone: "good" } : { label: "standby", tone: "neutral" };
}
