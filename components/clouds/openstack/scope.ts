import type * as pulumi from "@pulumi/pulumi";
import type { OpenStackSettings } from "../../../stacks/clouds/openstack";
import type { Environment } from "../../../stacks/environment";
import { tagsOf } from "../settings";

/** What all OpenStack resources are created with. */
export interface Scope {
  environment: Environment;
  settings: OpenStackSettings;
  /** Parent, provider and plugin version. */
  opts: pulumi.CustomResourceOptions;
}

/**
 * The provider allows ten minutes. Cinder may have to convert an image, or overwrite a volume that is deleted. The provider
 * also waits this long for a deletion that Cinder has given up, so a slower one is left to the next command.
 */
export const volumeTimeouts = { customTimeouts: { create: "1h", delete: "1h" } };

/** Neutron and Octavia take tags as plain strings. */
export function tagsOfStack(environment: Environment, part: string): string[] {
  return Object.entries(tagsOf(environment, part)).map(([name, value]) => `${name}=${value}`);
}
