import { configServerPort } from "@drover/lib/ports";
import type { Environment, PlannedCore } from "../../stacks/environment";
import type { CoreContext } from "../core/core-service";
import { dataFolder } from "../core/ports";
import type { ServiceSpec } from "../core/service-spec";

/** The configuration servers, starting with the local one. */
export function configSources(machine: PlannedCore, { core }: Environment): Record<string, string> {
  const others = core.filter(({ address }) => address !== machine.address);
  return {
    CONFIG_URLS: [machine, ...others].map(({ address }) => `http://${address}:${configServerPort}`).join(","),
    CONFIG_POLL_SECONDS: "30",
  };
}

/** BIND. All instances are equal, and each fetches its configuration from a configuration server. */
export function bind(machine: PlannedCore, { environment }: CoreContext): ServiceSpec {
  return {
    name: "bind",
    image: "bind",
    memoryMb: 256,
    cpus: 1,
    env: configSources(machine, environment),
    // To bind port 53 and then switch to the user `bind`.
    user: "root",
    writable: ["/etc/bind", "/var/cache/bind"],
    capabilities: ["CHOWN", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"],
    // The last valid configuration survives a restart without any configuration server.
    folders: { [`${dataFolder}/bind`]: "/var/lib/bind" },
    health: ["rndc", "status"],
  };
}
