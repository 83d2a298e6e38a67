import { type AzureSettings, azure, azureFacts } from "./azure";
import type { CloudFacts } from "./cloud";
import { dockerFacts } from "./docker";
import { type OwnMachinesSettings, ownMachines, ownMachinesFacts } from "./machines";
import { type OpenStackSettings, openStackFacts, openstack } from "./openstack";

/** The values of `drover:cloud`. */
export const cloudNames = ["docker", "machines", "azure", "openstack"] as const;

/** The sections of an environment that only one cloud reads. */
export const sections = {
  /** Existing servers (`cloud: machines`). */
  ownMachines: ownMachines.optional(),
  /** Azure. */
  azure: azure.optional(),
  /** OpenStack. */
  openstack: openstack.optional(),
};

export type SectionName = keyof typeof sections;

/** The settings that select and configure a cloud. */
interface Chosen {
  cloud: (typeof cloudNames)[number];
  ownMachines?: OwnMachinesSettings | undefined;
  azure?: AzureSettings | undefined;
  openstack?: OpenStackSettings | undefined;
}

/** The facts of the cloud that an environment is on. */
export function cloudFacts(environment: Chosen): CloudFacts {
  switch (environment.cloud) {
    case "docker":
      return dockerFacts;
    case "machines":
      return ownMachinesFacts(environment.ownMachines);
    case "azure":
      return azureFacts(environment.azure);
    case "openstack":
      return openStackFacts(environment.openstack);
  }
}

/** Whether a Pulumi type is a machine's on some cloud. A machine's port and disk have its name too, and outlive it. */
export function isMachineType(type: string): boolean {
  return cloudNames.some((cloud) => cloudFacts({ cloud }).machineType === type);
}
