import { createHash } from "node:crypto";
import * as authorization from "@pulumi/azure-native/authorization";
import * as containerregistry from "@pulumi/azure-native/containerregistry";
import * as managedidentity from "@pulumi/azure-native/managedidentity";
import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../../plugins/drover/sdk/names";
import type { PushTarget } from "../publish";
import { resourceName } from "../settings";
import { registryName } from "./registry-name";
import { placed, type Scope } from "./scope";

/** The built-in role AcrPull. */
const acrPull = "7f951dda-4ed3-4680-a7ca-43fe172d538d";

/** The volume driver's permissions. */
const volumeActions = [
  "Microsoft.Compute/disks/read",
  "Microsoft.Compute/disks/write",
  "Microsoft.Compute/disks/delete",
  "Microsoft.Compute/snapshots/read",
  "Microsoft.Compute/snapshots/write",
  "Microsoft.Compute/snapshots/delete",
  // Copying requires this on the source: a disk for a snapshot, or a snapshot for a disk.
  "Microsoft.Compute/disks/beginGetAccess/action",
  "Microsoft.Compute/snapshots/beginGetAccess/action",
  "Microsoft.Compute/virtualMachineScaleSets/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/instanceView/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/write",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/attachDetachDataDisks/action",
  "Microsoft.Compute/locations/operations/read",
  "Microsoft.Compute/locations/diskOperations/read",
  // Updating a machine requires access to the resources that it references.
  "Microsoft.ManagedIdentity/userAssignedIdentities/assign/action",
  "Microsoft.Network/loadBalancers/backendAddressPools/join/action",
  "Microsoft.Network/loadBalancers/probes/join/action",
  "Microsoft.Network/virtualNetworks/subnets/join/action",
];

export interface Identities {
  core: managedidentity.UserAssignedIdentity;
  slaves: managedidentity.UserAssignedIdentity;
}

/** One managed identity per role. Both can pull images, and the slaves' can also manage volumes. */
export function identities(scopes: Record<keyof Identities, Scope>): Identities {
  const identity = (part: "core" | "slaves") =>
    new managedidentity.UserAssignedIdentity(
      childName(scopes[part].opts, part),
      { ...placed(scopes[part], part), resourceName: resourceName(scopes[part].environment, part) },
      scopes[part].opts,
    );
  return { core: identity("core"), slaves: identity("slaves") };
}

/** A deterministic GUID, which Azure requires as a role definition's id. */
export function guidOf(text: string): string {
  const hex = createHash("sha256").update(text).digest("hex");
  return [hex.slice(0, 8), hex.slice(8, 12), `5${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    "-",
  );
}

/** The "/subscriptions/<id>" prefix of a resource id. */
function subscriptionOf(id: string): string {
  return id.split("/").slice(0, 3).join("/");
}

/** The slaves' role for managing volumes. A new role takes minutes to propagate. */
export function volumesRole({ environment, group, opts }: Scope, slaves: Scope): authorization.RoleDefinition {
  return new authorization.RoleDefinition(
    childName(opts, "volumes"),
    {
      scope: group.id,
      assignableScopes: [group.id, slaves.group.id],
      roleDefinitionId: group.id.apply((id) => guidOf(`${id} volumes`)),
      // Role names are unique in the whole tenant, which may have several environments with this name.
      roleName: group.id.apply((id) => `${resourceName(environment, "volumes")}-${guidOf(id).slice(0, 8)}`),
      roleType: "CustomRole",
      description: "Volumes of the cluster's tasks: create, attach, detach, delete",
      permissions: [{ actions: volumeActions, notActions: [] }],
    },
    opts,
  );
}

/**
 * Assigns the role for the slaves' resource group, and for their subnet, where it only allows joining.
 * @param after resources that take minutes to create, which gives a new role time to propagate
 */
export function allowVolumes(
  { group, opts }: Scope,
  subnet: pulumi.Output<string>,
  role: authorization.RoleDefinition,
  identity: managedidentity.UserAssignedIdentity,
  after: pulumi.Resource[],
): authorization.RoleAssignment[] {
  return Object.entries({ volumes: group.id, subnet }).map(([part, scope]) =>
    assign(`slaves-${part}`, { scope, roleDefinitionId: role.id, identity }, { ...opts, dependsOn: after }),
  );
}

function assign(
  name: string,
  args: {
    scope: pulumi.Output<string>;
    roleDefinitionId: pulumi.Output<string>;
    identity: managedidentity.UserAssignedIdentity;
  },
  opts: pulumi.CustomResourceOptions,
): authorization.RoleAssignment {
  const { scope, roleDefinitionId, identity } = args;
  return new authorization.RoleAssignment(
    childName(opts, name),
    { scope, roleDefinitionId, principalId: identity.principalId, principalType: "ServicePrincipal" },
    opts,
  );
}

/** The stack's registry, and the role assignments that machines need to pull from it. */
export interface OwnRegistry extends PushTarget {
  grants: authorization.RoleAssignment[];
}

/** The host pushes with the admin password, and machines pull with their managed identities. */
export function ownRegistry(scope: Scope, { core, slaves }: Identities): OwnRegistry {
  const { environment, group, opts } = scope;
  const name = registryName(environment);
  const registry = new containerregistry.Registry(
    childName(opts, "registry"),
    { ...placed(scope, "registry"), registryName: name, sku: { name: "Basic" }, adminUserEnabled: true },
    opts,
  );
  const credentials = containerregistry.listRegistryCredentialsOutput(
    { registryName: registry.name, resourceGroupName: group.name },
    opts,
  );
  const roleDefinitionId = group.id.apply(
    (id) => `${subscriptionOf(id)}/providers/Microsoft.Authorization/roleDefinitions/${acrPull}`,
  );
  const grants = Object.entries({ core, slaves }).map(([part, identity]) =>
    assign(`${part}-pull`, { scope: registry.id, roleDefinitionId, identity }, opts),
  );
  return {
    server: `${name}.azurecr.io`,
    login: {
      username: name,
      password: pulumi.secret(credentials.apply(({ passwords }) => passwords?.[0]?.value ?? "")),
    },
    grants,
  };
}
