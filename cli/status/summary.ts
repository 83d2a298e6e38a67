import type { Outputs } from "../pulumi/state";

/**
 * A cluster's endpoints and common commands, without secrets. `up` and `status` end with it.
 * @param state completes "Cluster local: …"
 */
export function renderClusterSummary(stack: string, values: Outputs, state: string): string {
  const line = (label: string, text: string) => `  ${label.padEnd(12)}${text}\n`;
  const machines = (role: string) =>
    values.machines
      .filter((machine) => machine.role === role)
      .map(({ hostname, address }) => `${hostname} ${address}`)
      .join(", ");
  return [
    `\nCluster ${stack}: ${state}\n`,
    ...Object.entries(values.endpoints).map(([name, url]) => line(name === "frontDoor" ? "console" : name, url)),
    line("core", machines("core")),
    line("slaves", machines("slave") || String(values.slaves)),
    line("zookeeper", values.zookeeper),
    line("dns", values.dnsServers.join(", ")),
    line("user", values.credentials.username),
    line("pulumi", 'eval "$(drover env)"   # needed for the next two'),
    line("password", `pulumi stack output credentials --show-secrets -s ${stack}`),
    line("certificate", `pulumi stack output caCertificate -s ${stack} > ca.pem   # curl --cacert ca.pem`),
    line("scale", `drover config set slaves ${values.slaves + 1} -e ${stack} && drover up ${stack}`),
    line("log in", `drover ssh -e ${stack} ${values.machines[0]?.hostname}`),
    line("destroy", `drover down ${stack}`),
    "\n",
  ].join("");
}
