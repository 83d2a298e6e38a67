import { dirname } from "node:path";
import { sharedVolume } from "@drover/lib/shared-volume";
import { coreRange } from "../../stacks/addresses";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedMachine } from "../../stacks/environment";
import { hostFirewall } from "../../templates/firewall/host-firewall";
import { taskIsolation } from "../../templates/firewall/task-isolation";
import { mountFolder } from "../storage/volume-driver";
import { joinParts, type MachineParts } from "./parts";

/** A core machine keeps its user data when the core grows, so it must admit every address that a new member could have. */
function coreAddresses(role: PlannedMachine["role"], environment: Environment): string[] {
  const { subnet, core } = environment;
  if (!cloudFacts(environment).addresses) return [coreRange(subnet)];
  return role === "core" ? [subnet.cidr] : core.map(({ address }) => address);
}

/** A machine's firewall rules and task isolation. */
export function firewallParts(role: PlannedMachine["role"], environment: Environment): MachineParts {
  const isolatesTasks = role === "slave" && environment.internalAuth;
  const hasFrameworks = Object.keys(environment.frameworks).length > 0;
  return joinParts(
    hostFirewall({
      role,
      inside: environment.subnet.cidr,
      core: coreAddresses(role, environment),
      internalAuth: environment.internalAuth,
      hasFrameworks,
    }),
    isolatesTasks ? taskIsolation([dirname(sharedVolume.mountPoint), mountFolder]) : undefined,
  );
}
