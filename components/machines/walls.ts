import { dirname } from "node:path";
import { sharedVolume } from "@drover/lib/shared-volume";
import { coreRange } from "../../stacks/addresses";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedMachine } from "../../stacks/environment";
import { hostFirewall } from "../../templates/firewall/host-firewall";
import { taskWalls } from "../../templates/firewall/task-walls";
import { mountFolder } from "../storage/volume-driver";
import { joinParts, type MachineParts } from "./parts";

/** A core machine keeps its user data when others join it: it must let in every address that those may have. */
function coreAddresses(role: PlannedMachine["role"], environment: Environment): string[] {
  const { subnet, core } = environment;
  if (!cloudFacts(environment).addresses) return [coreRange(subnet)];
  return role === "core" ? [subnet.cidr] : core.map(({ address }) => address);
}

/** What stands between a machine's services and those who have no reason to speak to them. */
export function wallsOf(role: PlannedMachine["role"], environment: Environment): MachineParts {
  const walled = role === "slave" && environment.internalAuth;
  const hasFrameworks = Object.keys(environment.frameworks).length > 0;
  return joinParts(
    hostFirewall({
      role,
      inside: environment.subnet.cidr,
      core: coreAddresses(role, environment),
      internalAuth: environment.internalAuth,
      hasFrameworks,
    }),
    walled ? taskWalls([dirname(sharedVolume.mountPoint), mountFolder]) : undefined,
  );
}
