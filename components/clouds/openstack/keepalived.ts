import { loadBalancerAddress } from "../../../stacks/addresses";
import type { Environment, PlannedCore } from "../../../stacks/environment";
import { placeholders } from "../../../templates/cloud-init/placeholders";
import { renderCheckScript, renderKeepalivedConf } from "../../../templates/keepalived/keepalived-conf";
import { type ConfigPart, reload } from "../../../templates/machine/config";

const checkScript = "/usr/local/sbin/drover-front-proxy-healthy";

/** A machine's priority is this minus its id, and 100 less while it is unhealthy. */
const highestPriority = 200;

/** Runs keepalived on a core machine. */
export function keepalivedPart(machine: PlannedCore, environment: Environment): ConfigPart {
  const conf = renderKeepalivedConf(
    {
      address: machine.address,
      peers: environment.core.map(({ address }) => address).filter((address) => address !== machine.address),
      virtualAddress: loadBalancerAddress(environment.subnet),
      priority: highestPriority - machine.id,
      interface: placeholders.interface,
    },
    checkScript,
  );
  return {
    name: "keepalived",
    isTemplate: true,
    packages: ["keepalived"],
    enables: ["keepalived.service"],
    onChange: reload("keepalived.service"),
    files: [
      { path: "/etc/keepalived/keepalived.conf", content: conf, permissions: "0600" },
      { path: checkScript, content: renderCheckScript(machine.address), permissions: "0755" },
    ],
  };
}
