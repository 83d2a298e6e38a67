import { pulumi } from "./stack";

/** A resource as a stack's state has it. */
export interface StateResource {
  urn: string;
  type: string;
  id?: string;
  /** `<urn>::<id>` of the provider that it was made with. */
  provider?: string;
  /** When Pulumi last changed it. */
  modified?: string;
  protect?: boolean;
  /** Stays where it is when the stack goes. */
  retainOnDelete?: boolean;
  /** Was removed, and is not made again yet. */
  pendingReplacement?: boolean;
  inputs?: Record<string, unknown>;
  outputs?: Record<string, unknown>;
  dependencies?: string[];
  propertyDependencies?: Record<string, string[]>;
  /** What takes it along when it goes. */
  deletedWith?: string;
}

export interface PendingOperation {
  /** "creating", "deleting", … */
  type: string;
  resource: StateResource;
}

/** A stack's state as `pulumi stack export` gives it: what is used here, and the rest as it is. */
export interface State {
  deployment?: {
    resources?: StateResource[];
    /** What an update was about to do when it was cut off. */
    pending_operations?: PendingOperation[];
  };
}

/** The state with its secrets in clear: it must not be written anywhere but back. */
export async function exportState(stack: string): Promise<State> {
  return JSON.parse(await pulumi(["stack", "export", "--show-secrets", "-s", stack])) as State;
}

export async function importState(stack: string, state: State): Promise<void> {
  await pulumi(["stack", "import", "-s", stack], { input: JSON.stringify(state) });
}

export function resourcesIn(state: State): readonly StateResource[] {
  return state.deployment?.resources ?? [];
}

/** The name that the program gives a resource. */
export function nameOf({ urn }: { urn: string }): string {
  return urn.split("::").pop() ?? urn;
}

/** Names of what `pulumi destroy` will not remove. */
export function protectedIn(state: State): string[] {
  return resourcesIn(state)
    .filter(({ protect }) => protect)
    .map(nameOf);
}

/** The state without some of its resources, by URN, without what refers to them, and without half-done operations. */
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
