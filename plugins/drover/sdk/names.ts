import * as pulumi from "@pulumi/pulumi";
import { defaultClusterName, splitName } from "../../../stacks/cluster-resources";

export const clusterType = "drover:index:Cluster";

function prefixOf(parent: pulumi.Resource | undefined): string {
  if (!parent || !pulumi.resourceType(parent).startsWith("drover:")) return "";
  const name = pulumi.resourceName(parent);
  if (pulumi.resourceType(parent) !== clusterType) return splitName(name).prefix;
  return name === defaultClusterName(pulumi.getStack()) ? "" : `${name}/`;
}

/** The Pulumi name of a cluster's resource: `shop/ops100` in the cluster `shop`, and `ops100` in the default cluster. */
export function childName({ parent }: pulumi.ResourceOptions, name: string): string {
  return splitName(name).prefix ? name : prefixOf(parent) + name;
}
