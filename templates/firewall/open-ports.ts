import * as ports from "@drover/lib/ports";

/** A port on which a machine accepts remote connections. */
export interface OpenPort {
  machine: "core" | "slave";
  /** "22", "53/udp", or a range such as "10000-20000". */
  port: string;
  service: string;
  /** Who may connect. Each audience includes the later ones. */
  reachedFrom: "outside" | "tasks" | "frameworks" | "machines" | "core";
}

const rows = [
  ["core", 22, "sshd", "machines"],
  ["core", 53, "bind", "tasks"],
  ["core", "53/udp", "bind", "tasks"],
  ["core", 80, "haproxy", "outside"],
  ["core", 443, "haproxy", "outside"],
  ["core", ports.zooKeeperPort, "zookeeper", "frameworks"],
  ["core", 2888, "zookeeper", "core"],
  ["core", 3888, "zookeeper", "core"],
  ["core", ports.chronosPort, "chronos", "tasks"],
  ["core", ports.mesosMasterPort, "mesos-master", "frameworks"],
  ["core", ports.mesosDnsPort, "mesos-dns", "core"],
  ["core", `${ports.mesosDnsPort}/udp`, "mesos-dns", "core"],
  ["core", ports.marathonPort, "marathon", "tasks"],
  ["core", ports.configServerPort, "config-server", "core"],
  ["core", ports.edgePort, "edge", "core"],
  ["core", ports.consolePort, "console", "core"],
  ["core", ports.slaveConfigPort, "slave-config", "machines"],
  ["core", ports.prometheusPort, "prometheus", "core"],
  ["core", ports.alertmanagerPort, "alertmanager", "core"],
  ["core", ports.alertmanagerGossipPort, "alertmanager", "core"],
  ["core", `${ports.alertmanagerGossipPort}/udp`, "alertmanager", "core"],
  ["core", ports.nodeExporterPort, "node-exporter", "core"],
  ["core", ports.haproxyMetricsPort, "haproxy", "core"],
  ["core", 8123, "mesos-dns", "tasks"],
  ["core", "10000-20000", "haproxy", "tasks"],
  ["core", 24007, "glusterd", "machines"],
  ["core", "49152-60999", "glusterfsd", "machines"],
  ["slave", 22, "sshd", "machines"],
  ["slave", 80, "haproxy", "tasks"],
  ["slave", 5000, "docker-registry", "tasks"],
  ["slave", ports.mesosAgentPort, "mesos-agent", "core"],
  ["slave", ports.edgePort, "edge", "core"],
  ["slave", ports.volumesPort, "volumes", "core"],
  ["slave", ports.nodeExporterPort, "node-exporter", "core"],
  ["slave", "10000-20000", "haproxy", "tasks"],
  ["slave", `${ports.virtualPort}-${ports.relayPort}`, "haproxy", "tasks"],
  ["slave", "31000-32000", "tasks", "tasks"],
] as const;

/** The source of the machines' firewall rules. docs/security.md has the same rows. */
export const openPorts: readonly OpenPort[] = rows.map(([machine, port, service, reachedFrom]) => ({
  machine,
  port: String(port),
  service,
  reachedFrom,
}));
