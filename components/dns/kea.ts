import type { PlannedCore } from "../../stacks/environment";
import type { CoreContext } from "../core/core-service";
import { dataFolder } from "../core/ports";
import type { ServiceSpec } from "../core/service-spec";
import { configSources } from "./bind";

/** The DHCP server for physical machines. It uses BIND's image and the same configuration servers. */
export function kea(machine: PlannedCore, { environment }: CoreContext): ServiceSpec {
  return {
    name: "kea",
    image: "bind",
    memoryMb: 128,
    cpus: 0.5,
    env: configSources(machine, environment),
    command: ["kea"],
    user: "root",
    writable: ["/run/kea"],
    // Clients without an address need a raw socket.
    capabilities: ["NET_BIND_SERVICE", "NET_RAW"],
    // The last valid configuration, and the leases.
    folders: { [`${dataFolder}/kea`]: "/var/lib/kea" },
    health: ["bash", "-c", "kill -0 $(cat /run/kea/*.pid)"],
  };
}
