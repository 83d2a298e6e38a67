import { defaultSizes, upgradeBatchPercent } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";

/** For the load balancer, the bastion and the NAT gateway. */
export const publicAddresses = 3;

/** A group of identical machines. */
export interface MachineNeed {
  role: "core" | "bastion" | "slave";
  size: string;
  count: number;
  /** Extra machines during a rolling upgrade. Without quota for them, Azure silently keeps the old user data. */
  surge: number;
  zones: readonly string[];
  spot: boolean;
}

/** The machines of an environment, with default sizes filled in. */
export function machineNeeds({ core, pools, machines, azure, maxUnavailable }: Environment): MachineNeed[] {
  const zones = azure?.zones ?? [];
  const group = (role: MachineNeed["role"], count: number, zones: readonly string[]): MachineNeed => {
    return { role, size: machines[role].size ?? defaultSizes[role], count, surge: 0, zones, spot: false };
  };
  return [
    group("core", core.length, zones.length > 0 ? core.map(({ zone }) => zone) : []),
    group("bastion", 1, zones.slice(0, 1)),
    ...pools.map(({ slaves: { length }, zones, size, spot }) => ({
      ...group("slave", length, zones),
      ...(size && { size }),
      surge: Math.ceil((length * upgradeBatchPercent(length, maxUnavailable)) / 100),
      spot,
    })),
  ].filter(({ count }) => count > 0);
}
