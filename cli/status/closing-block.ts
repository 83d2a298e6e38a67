import type { Outputs } from "../pulumi/stack";

/**
 * What a cluster is and how to reach it: the end of `up`. No secret is in it.
 * @param state completes "Cluster local: …"
 */
export function renderClosingBlock(stack: string, values: Outputs, state: string): string {
  const line = (label: string, text: string) => `  ${label.padEnd(12)}${text}\n`;
  const machines = (role: string) =>
    values.machines
      .filter((machine) => machine.role === role)
      .map(({ hostname, address }) => `${hostname} ${address}`)
      .join(", ");
  const flag = stack === "local" ? "" : ` -- ${stack}`;
  return [
    `\nCluster ${stack}: ${state}\n`,
    ...Object.entries(values.endpoints).map(([name, url]) => line(name, url)),
    line("core", machines("core")),
    line("slaves", machines("slave") || String(values.slaves)),
    line("zookeeper", values.zookeeper),
    line("dns", values.dnsServers.join(", ")),
    line("user", values.credentials.username),
    line("password", `pulumi stack output credentials --show-secrets -s ${stack}`),
    line("certificate", `pulumi stack output caCertificate -s ${stack} > ca.pem   # curl --cacert ca.pem`),
    line("scale", `pulumi config set slaves ${values.slaves + 1} -s ${stack} && pulumi up -s ${stack}`),
    line("log in", `npm run ssh -- ${stack === "local" ? "" : `${stack}/`}${values.machines[0]?.hostname}`),
    line("tear down", `npm run down${flag}`),
    line("toolchain", 'eval "$(npm run -s env)"'),
    "\n",
  ].join("");
}
