import { AuthorizationManagementClient } from "@azure/arm-authorization";
import { ComputeManagementClient } from "@azure/arm-compute";
import { ContainerRegistryManagementClient } from "@azure/arm-containerregistry";
import { FeatureClient } from "@azure/arm-features";
import { KnownIPAllocationMethod, KnownPublicIPAddressSkuName, NetworkManagementClient } from "@azure/arm-network";
import { ResourceManagementClient } from "@azure/arm-resources";
import { SubscriptionClient } from "@azure/arm-resources-subscriptions";
import { ArmApi, noCredential, operationsOf } from "@drover/lib/test/azure/arm-api";

/** The parts of Resource Manager's API that `init` uses. */
export async function initApi(): Promise<ArmApi> {
  const client = [noCredential, "s1"] as const;
  const permissions = await operationsOf(new AuthorizationManagementClient(...client), "permissions");
  const operations = await Promise.all([
    operationsOf(new ComputeManagementClient(...client), "resourceSkus", "usageOperations", "virtualMachineImages"),
    operationsOf(new ContainerRegistryManagementClient(...client), "registries"),
    operationsOf(new FeatureClient(...client), "features"),
    operationsOf(new NetworkManagementClient(...client), "usages", "publicIPAddresses"),
    operationsOf(new ResourceManagementClient(...client), "providers", "resourceGroups", "deployments"),
    operationsOf(new SubscriptionClient(noCredential), "subscriptions"),
    // Microsoft publishes this operation only for resource groups, which do not exist before the first `up`.
    permissions.map((spec) => ({ ...spec, path: spec.path?.replace("/resourcegroups/{resourceGroupName}", "") })),
  ]);
  return new ArmApi(operations.flat(), {
    "PublicIPAddressSku.name": KnownPublicIPAddressSkuName,
    "PublicIPAddress.properties.publicIPAllocationMethod": KnownIPAllocationMethod,
  });
}
