import { registryName } from "../../../components/clouds/azure/registry-name";
import { resourceGroups } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import { type Subscription, versions } from "./subscription";

/** One action that Contributor grants, and two that it does not. */
const neededActions = [
  "Microsoft.Compute/virtualMachines/write",
  "Microsoft.Authorization/roleDefinitions/write",
  "Microsoft.Authorization/roleAssignments/write",
];

/** Whether an action matches one of Azure's wildcard patterns. */
function covers(patterns: readonly string[], action: string): boolean {
  return patterns.some((pattern) => {
    const parts = pattern.split("*").map((part) => part.replace(/[.+?^${}()|[\]\\]/g, "\\$&"));
    return new RegExp(`^${parts.join(".*")}$`, "i").test(action);
  });
}

export async function permissionFindings(subscription: Subscription): Promise<Finding[]> {
  const path = "/providers/Microsoft.Authorization/permissions";
  const permissions = await subscription.list<{ actions: string[]; notActions: string[] }>(
    path,
    versions.authorization,
    "permissions of the account",
  );
  const missing = neededActions.filter(
    (action) => !permissions.some(({ actions, notActions }) => covers(actions, action) && !covers(notActions, action)),
  );
  const what = "roles";
  if (missing.length === 0) return [{ what, ok: true, text: "can create machines and assign roles" }];
  const text = `the account lacks ${missing.join(", ")}: it needs Owner, or Contributor and User Access Administrator: az role assignment create --role Owner --assignee <account> --scope /subscriptions/<subscription>`;
  return [{ what, ok: false, text }];
}

/** A subscription must register a resource provider before its first use. */
export async function providerFindings(subscription: Subscription, environment: Environment): Promise<Finding[]> {
  const needed = ["Compute", "Network", "ManagedIdentity", ...(environment.registry ? [] : ["ContainerRegistry"])];
  const providers = await subscription.list<{ namespace: string; registrationState: string }>(
    "/providers",
    versions.resources,
    "resource providers",
  );
  const registered = providers
    .filter(({ registrationState }) => registrationState === "Registered")
    .map(({ namespace }) => namespace.toLowerCase());
  const missing = needed.map((name) => `Microsoft.${name}`).filter((name) => !registered.includes(name.toLowerCase()));
  const what = "resource providers";
  if (missing.length === 0) return [{ what, ok: true, text: "registered" }];
  const commands = missing.map((name) => `az provider register --namespace ${name}`);
  return [{ what, ok: false, text: `not registered; run: ${commands.join("; ")}` }];
}

async function groupFinding(subscription: Subscription, group: string): Promise<Finding> {
  const { status } = await subscription.call("GET", `/resourcegroups/${group}`, versions.resources);
  const ok = status === 404;
  const text = ok
    ? `${group} is free`
    : `${group} already exists: set another name in azure.resourceGroup, import it (docs/azure.md), or delete it with all its disks: az group delete --name ${group}`;
  return { what: "resource group", ok, text };
}

/** Checks for name conflicts. Resource group names are unique per subscription, and registry names worldwide. */
export async function nameFindings(subscription: Subscription, environment: Environment): Promise<Finding[]> {
  const groups = Object.values(resourceGroups(environment.name, environment.azure?.resourceGroup));
  const found = await Promise.all(groups.map((group) => groupFinding(subscription, group)));
  if (environment.registry) return found;
  const name = registryName(environment);
  const path = "/providers/Microsoft.ContainerRegistry/checkNameAvailability";
  const answer = await subscription.call("POST", path, versions.registry, {
    name,
    type: "Microsoft.ContainerRegistry/registries",
  });
  const { nameAvailable, message } = (answer.body ?? {}) as { nameAvailable?: boolean; message?: string };
  // An unregistered resource provider gives no result. providerFindings reports that.
  if (nameAvailable === undefined) return found;
  const text = nameAvailable ? `${name} is free` : `${name}: ${message}; choose another domain or environment name`;
  return [...found, { what: "registry", ok: nameAvailable, text }];
}
