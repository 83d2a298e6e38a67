// How the program, the provider, the policy pack and the command distinguish a stack's clusters, and read their settings.

/** Configuration as Pulumi passes it: `drover:slaves` -> "2". */
export type StackConfig = Readonly<Record<string, string>>;

/** The type of the resource that records a cluster's arguments. */
export const settingsType = "drover:index:Settings";

/** Names a file. If it is set, the program only writes the main cluster's settings there, for the command to read. */
export const settingsFileVariable = "DROVER_SETTINGS_FILE";

/** Set for a preview that the command only reads steps from. The program then checks no policies. */
export const internalPreviewVariable = "DROVER_INTERNAL_PREVIEW";

/** Names a file. If it is set, the provider appends its lines about machines there, for the command to fold. */
export const machinePlanVariable = "DROVER_MACHINE_PLAN_FILE";

/** Names a cluster's environment. The provider then records its declared apps and jobs without deploying them. */
export const heldWorkloadsVariable = "DROVER_HOLD_WORKLOADS";

/** The inputs of a cluster's settings resource. */
export interface ClusterSettings {
  /** The name that the cluster's machines and disks carry. It equals the stack's for the main cluster. */
  environment: string;
  /** The prefixes of the cluster's resource names: the current one, then those that it adopts through aliases. */
  prefixes: string[];
  /** The arguments, without the stack's `drover:policy.deleteData`. Secret. */
  config: StackConfig;
  /** The keys of `config` that differ from the stack's configuration. */
  overridden: string[];
}

/** The cluster that a new project declares. Its resource names have no prefix. */
export const defaultClusterName = (stack: string): string => `drover-${stack}`;

/** Splits `shop/ops100` into `shop/` and `ops100`. */
export function splitName(full: string): { prefix: string; name: string } {
  const prefix = /^[a-z0-9-]+\//.exec(full)?.[0] ?? "";
  return { prefix, name: full.slice(prefix.length) };
}

/** The parts of `urn:pulumi:stack::project::parentType$type::prefix/name`. */
export function parseUrn(urn: string): { type: string; prefix: string; name: string; isDrover: boolean } {
  const [name = "", chain = ""] = urn.split("::").reverse();
  const types = chain.split("$");
  const isDrover = types.some((type) => type.startsWith("drover:"));
  return { type: types.at(-1) ?? "", isDrover, ...splitName(name) };
}

/** The resources of one cluster, without other clusters' and without the program's own. */
export function resourcesOf<Resource extends { urn: string }>(
  resources: readonly Resource[],
  prefixes: readonly string[],
): Resource[] {
  return resources.filter(({ urn }) => {
    const { isDrover, prefix } = parseUrn(urn);
    return isDrover && prefixes.includes(prefix);
  });
}

/** Arguments in the form of a stack's configuration. */
export function configOf(args: Readonly<Record<string, unknown>>): StackConfig {
  const given = Object.entries(args).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([key, value]) => [`drover:${key}`, JSON.stringify(value)]));
}

export interface Recorded {
  urn: string;
  type: string;
  inputs?: Record<string, unknown>;
}

/** The settings of the stack's main cluster. Older states have none. `config` needs a state exported with its secrets. */
export function mainSettings(resources: readonly Recorded[]): ClusterSettings | undefined {
  const isMain = ({ urn, type, inputs }: Recorded) =>
    type === settingsType && urn.startsWith(`urn:pulumi:${inputs?.environment}::`);
  const { inputs } = resources.find(isMain) ?? {};
  if (!inputs) return undefined;
  const { plaintext = "" } = Object(inputs.config) as { plaintext?: string };
  return { ...inputs, config: plaintext ? JSON.parse(plaintext) : inputs.config } as ClusterSettings;
}

/** The resources that the main cluster's settings describe: not other clusters', the program's own, or apps in code. */
export function mainResources<Resource extends Recorded>(resources: readonly Resource[]): Resource[] {
  const settings = mainSettings(resources);
  if (!settings) return [...resources];
  return resourcesOf(resources, settings.prefixes).filter(
    ({ urn, inputs }) => /drover:(index:Cluster|clouds:)/.test(urn) && !inputs?.inCode,
  );
}
