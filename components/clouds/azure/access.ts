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

/** Azure's built-in role that may pull from a registry, the same everywhere. */
const acrPull = "7f951dda-4ed3-4680-a7ca-43fe172d538d";

/** What a volume driver does: disks and snapshots, and plugging disks in. */
const volumeActions = [
  "Microsoft.Compute/disks/read",
  "Microsoft.Compute/disks/write",
  "Microsoft.Compute/disks/delete",
  "Microsoft.Compute/snapshots/read",
  "Microsoft.Compute/snapshots/write",
  "Microsoft.Compute/snapshots/delete",
  "Microsoft.Compute/virtualMachineScaleSets/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/instanceView/read",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/write",
  "Microsoft.Compute/virtualMachineScaleSets/virtualMachines/attachDetachDataDisks/action",
  "Microsoft.Compute/locations/operations/read",
  // Writing a machine names again what it is plugged into.
  "Microsoft.ManagedIdentity/userAssignedIdentities/assign/action",
  "Microsoft.Network/loadBalancers/backendAddressPools/join/action",
  "Microsoft.Network/loadBalancers/probes/join/action",
  "Microsoft.Network/virtualNetworks/subnets/join/action",
];

export interface Identities {
  core: managedidentity.UserAssignedIdentity;
  slaves: managedidentity.UserAssignedIdentity;
}

/** One identity for each role. Core machines may do nothing but pull; slaves handle volumes, too. */
export function identities(scopes: Record<keyof Identities, Scope>): Identities {
  const identity = (part: "core" | "slaves") =>
    new managedidentity.UserAssignedIdentity(
      childName(scopes[part].opts, part),
      { ...placed(scopes[part], part), resourceName: resourceName(scopes[part].environment, part) },
      scopes[part].opts,
    );
  return { core: identity("core"), slaves: identity("slaves") };
}

/** A GUID that a text always gives: Azure names role definitions by GUIDs. */
export function guidOf(text: string): string {
  const hex = createHash("sha256").update(text).digest("hex");
  return [hex.slice(0, 8), hex.slice(8, 12), `5${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    "-",
  );
}

/** "/subscriptions/<id>", of the id of a resource group. */
function subscriptionOf(id: string): string {
  return id.split("/").slice(0, 3).join("/");
}

/** The role of slaves, which handle volumes. Azure takes minutes to know a new role everywhere. */
export function volumesRole({ environment, group, opts }: Scope, slaves: Scope): authorization.RoleDefinition {
  return new authorization.RoleDefinition(
    childName(opts, "volumes"),
    {
      scope: group.id,
      assignableScopes: [group.id, slaves.group.id],
      roleDefinitionId: group.id.apply((id) => guidOf(`${id} volumes`)),
      roleName: resourceName(environment, "volumes"),
      roleType: "CustomRole",
      description: "Volumes of the cluster's tasks: create, attach, detach, delete",
      permissions: [{ actions: volumeActions, notActions: [] }],
    },
    opts,
  );
}

/**
 * Gives slaves the role for their own resource group, and for their subnet, where it lets them do no more than join.
 * @param after what takes minutes to make: given at once, a role that is new may be refused as unknown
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

/** A registry that the stack made, and what must be there before a machine can pull from it. */
export interface OwnRegistry extends PushTarget {
  grants: authorization.RoleAssignment[];
}

/** The registry of the stack: this computer pushes with its key, machines pull as what they are. */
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
