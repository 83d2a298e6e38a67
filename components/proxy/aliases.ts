import {
  alertmanagerPort,
  chronosPort,
  consolePort,
  marathonPort,
  mesosMasterPort,
  prometheusPort,
} from "@drover/lib/ports";
import type { Environment } from "../../stacks/environment";
import { type Alias, ELECTED_MASTER, HEALTH, PING, READY } from "../../templates/haproxy/alias";

/** The services that have a password-protected host name under the domain. */
export function aliases({ core, chronos, monitoring }: Environment): Alias[] {
  const servers = (port: number) => core.map(({ hostname, address }) => ({ name: hostname, address, port }));
  return [
    { name: "mesos", servers: servers(mesosMasterPort), check: ELECTED_MASTER },
    { name: "marathon", servers: servers(marathonPort), check: PING },
    { name: "console", servers: servers(consolePort), check: HEALTH, isDefault: true },
    ...(chronos.placement === "core" ? [{ name: "chronos", servers: servers(chronosPort), check: PING }] : []),
    ...(monitoring
      ? [
          { name: "prometheus", servers: servers(prometheusPort), check: READY, prefersFirst: true },
          { name: "alertmanager", servers: servers(alertmanagerPort), check: READY, prefersFirst: true },
        ]
      : []),
  ];
}
