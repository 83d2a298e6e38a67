import type { ResourceGroup } from "@pulumi/azure-native/resources";
import type * as pulumi from "@pulumi/pulumi";
import type { AzureSettings } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";
import { resourceName, tagsOf } from "../settings";

/** What all Azure resources are created with. */
export interface Scope {
  environment: Environment;
  settings: AzureSettings;
  group: ResourceGroup;
  opts: pulumi.CustomResourceOptions;
}

/** A resource's group, location and tags. */
export function placed({ environment, settings, group }: Scope, part: string) {
  return { resourceGroupName: group.name, location: settings.location, tags: tagsOf(environment, part) };
}

/** A resource's id before it exists, for resources that reference their own sub-resources. */
export function idOf({ environment, group }: Scope, type: string, part: string): pulumi.Output<string> {
  return group.id.apply((id) => `${id}/providers/${type}/${resourceName(environment, part)}`);
}

/** The `zones` of a zone-redundant resource. */
export function allZones({ zones }: AzureSettings): string[] | undefined {
  return zones.length > 0 ? zones : undefined;
}
