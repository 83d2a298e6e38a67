import type { Login } from "@drover/lib/access";
import { signatureKey } from "../../stacks/checkpoint";
import { isMachineType } from "../../stacks/clouds";
import { mainResources, parseUrn } from "../../stacks/cluster-resources";

export interface StateResource {
  urn: string;
  type: string;
  /** Whether a provider manages it. Components only group and record. */
  custom?: boolean;
  id?: string;
  parent?: string;
  /** `<urn>::<id>` of its provider. */
  provider?: string;
  /** When Pulumi created it. */
  created?: string;
  /** When Pulumi last changed it. */
  modified?: string;
  protect?: boolean;
  retainOnDelete?: boolean;
  /** Deleted, and not yet recreated. */
  pendingReplacement?: boolean;
  inputs?: Record<string, unknown>;
  outputs?: Record<string, unknown>;
  dependencies?: string[];
  propertyDependencies?: Record<string, string[]>;
  /** The URN of the resource whose deletion also deletes this one. */
  deletedWith?: string;
}

export interface PendingOperation {
  /** "creating", "deleting", … */
  type: string;
  resource: StateResource;
}

/** The output of `pulumi stack export`. Fields that are not listed are preserved. */
export interface State {
  version?: number;
  deployment?: {
    manifest?: { time: string };
    secrets_providers?: { type: string; state?: { salt?: string } };
    resources?: StateResource[];
    /** The operations that were in progress when an update was interrupted. */
    pending_operations?: PendingOperation[];
  };
}

/** The outputs of a cluster, as Pulumi stores them. */
export interface Outputs {
  endpoints: Record<string, string>;
  machines: { hostname: string; role: "core" | "slave"; address: string; zone: string; instance: string }[];
  /** The configured number. Members of scale sets are not in `machines`. */
  slaves: number;
  bastion?: { hostname: string; address: string; instance: string } | null;
  /** The load balancer's IP address. */
  frontDoorAddress: string;
  zookeeper: string;
  dnsServers: string[];
  /** Releases up to 0.2.0 omit it, and have no such limits. */
  taskLimits?: boolean;
  /** The admin, and the read-only viewer. */
  credentials: Login & { viewer: Login };
  caCertificate: string;
  ssh: { user: string; privateKey: string };
}

export function resourcesIn(state: State): readonly StateResource[] {
  return state.deployment?.resources ?? [];
}

/** A value of an exported state, with each secret replaced by its plain value. */
export function revealSecrets(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(revealSecrets);
  if (typeof value !== "object" || value === null) return value;
  if (signatureKey in value && "plaintext" in value) return revealSecrets(JSON.parse(String(value.plaintext)));
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, revealSecrets(each)]));
}

/** Pulumi records outputs only when an update succeeds. After a failure, they name machines that it has replaced. */
function withCurrentInstances(outputs: Outputs, resources: readonly StateResource[]): Outputs {
  const current = <Machine extends { hostname: string; instance: string }>(machine: Machine): Machine => {
    const found = resources.find(
      ({ type, urn, pendingReplacement }) =>
        isMachineType(type) && parseUrn(urn).name === machine.hostname && !pendingReplacement,
    );
    // Azure's machines and existing servers keep their resource id when they are recreated.
    const instance = revealSecrets(found?.outputs?.vmId ?? found?.outputs?.instance ?? found?.id);
    return typeof instance === "string" ? { ...machine, instance } : machine;
  };
  const { machines, bastion } = outputs;
  return {
    ...outputs,
    ...(machines && { machines: machines.map(current) }),
    ...(bastion && { bastion: current(bastion) }),
  };
}

/** The main cluster's outputs. Until the first update has finished, some or all are missing. */
export function outputsIn(state: State): Outputs {
  const resources = resourcesIn(state);
  // A program need not export them, and the component of an older release has none.
  const ofCluster = mainResources(resources).find(({ type }) => type === "drover:index:Cluster")?.outputs;
  const ofStack = resources.find(({ type }) => type === "pulumi:pulumi:Stack")?.outputs;
  const outputs = revealSecrets(ofCluster?.ssh ? ofCluster : (ofStack ?? {})) as Outputs;
  return withCurrentInstances(outputs, mainResources(resources));
}

/** The name that the program gives a resource. */
export function nameOf({ urn }: { urn: string }): string {
  return parseUrn(urn).name;
}

/** Names of what `pulumi destroy` will not remove. */
export function protectedIn(state: State): string[] {
  return resourcesIn(state)
    .filter(({ protect }) => protect)
    .map(nameOf);
}

/** Removes resources by URN, together with all references to them and all pending operations. */
export function withoutResources(state: State, gone: ReadonlySet<string>): State {
  const stay = (urns: readonly string[] = []) => urns.filter((urn) => !gone.has(urn));
  // Dependencies pass through a removed resource: a lost slave's Drain must still be deleted before the slave's disk.
  const dependenciesOf = new Map(resourcesIn(state).map(({ urn, dependencies }) => [urn, dependencies]));
  const inherited = (urns: readonly string[] = []): string[] => [
    ...new Set(urns.flatMap((urn) => (gone.has(urn) ? inherited(dependenciesOf.get(urn)) : urn))),
  ];
  const { pending_operations: _, ...deployment } = state.deployment ?? {};
  const resources = resourcesIn(state)
    .filter(({ urn }) => !gone.has(urn))
    .map(({ deletedWith, ...resource }) => ({
      ...resource,
      ...(resource.dependencies && { dependencies: inherited(resource.dependencies) }),
      ...(resource.propertyDependencies && {
        propertyDependencies: Object.fromEntries(
          Object.entries(resource.propertyDependencies).map(([property, urns]) => [property, stay(urns)]),
        ),
      }),
      ...(deletedWith && !gone.has(deletedWith) && { deletedWith }),
    }));
  return { ...state, deployment: { ...deployment, resources } };
}
