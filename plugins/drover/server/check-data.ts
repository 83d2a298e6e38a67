import { dataLossMessage, deletedData } from "../../../operations/data/losses";
import type { DataPlan, RecordedResource } from "../../../operations/data/plan";
import { type ClusterSettings, parseUrn, resourcesOf } from "../../../stacks/cluster-resources";
import { allowsDeleting } from "../../../stacks/delete-data";
import { environmentOfSettings } from "../../../stacks/reader";
import { recordedResources } from "../../../stacks/recorded-state";
import { clusterNameIn, stateFormat } from "../../../stacks/state-format";
import type { Explainer } from "./explainer";

/** A cluster that the program declares. */
export interface CheckedCluster {
  settings: ClusterSettings;
  /** Data that this update may delete in addition to what the settings name. */
  deleteData: string[];
  plan: DataPlan;
  /** The URN of its component; absent when the program gives it aliases. */
  urn?: string;
}

export interface CheckDataArgs {
  stack: string;
  /** The stack's name as the backend knows it. */
  qualifiedStack: string;
  clusters: CheckedCluster[];
}

export interface CheckDataResult {
  /** Why the update must not start; empty when it may. */
  refusal: string;
  /** The names of the slaves' image disks that earlier releases named after their images. */
  imageDisks?: string[];
  /** The prefixes of the clusters that were created before tasks had limits. */
  withoutLimits?: string[];
}

type Recorded = RecordedResource & { parent?: string };

/** Why an update would replace or delete a whole recorded cluster, which is known by its identity. */
function clusterProblem(identity: Recorded, { stack, clusters }: CheckDataArgs): string | undefined {
  const { prefix } = parseUrn(identity.urn);
  const name = parseUrn(identity.parent ?? "").name;
  if (Number(identity.inputs?.format) > stateFormat) {
    return `a newer release of Drover has updated the cluster ${name}, and this one cannot read its state. Install that release`;
  }
  const cluster = clusters.find(({ settings }) => settings.prefixes.includes(prefix));
  if (!cluster) {
    const target = prefix ? ` --target '**::${prefix}**' --target-dependents` : "";
    return `the program no longer declares the cluster ${name}, so the update would delete it with all its data. If you renamed it, add \`aliases: [{ name: "${name}" }]\` to its options. To delete it, run: pulumi destroy --stack ${stack}${target}`;
  }
  const { environment, prefixes } = cluster.settings;
  const recorded = clusterNameIn(String(identity.inputs?.cluster)).replace(/^drover-/, "");
  if (recorded !== environment) {
    return `the cluster ${name} was created with the environment name ${recorded}, and ${environment} would replace all its machines and disks. ${prefix ? `Set \`environment: "${recorded}"\` in its arguments` : `Rename the stack back to ${recorded}`}`;
  }
  if (prefix === prefixes[0] && cluster.urn && cluster.urn !== identity.parent) {
    return `the cluster ${name} has a new parent, which would replace all its machines and disks. Add its former parent to the \`aliases\` of its options`;
  }
  return undefined;
}

/** Why an update from a recorded state must not start; empty when it may. */
export function refusalOf(resources: readonly Recorded[], args: CheckDataArgs): string {
  const identities = resources.filter(({ type }) => type === "drover:index:Identity");
  const [problem] = identities.flatMap((identity) => clusterProblem(identity, args) ?? []);
  if (problem) return `cannot update ${args.stack}: ${problem}\nNothing was changed.`;
  const refusals = args.clusters.flatMap(({ settings, deleteData, plan }) => {
    const { policy } = environmentOfSettings(settings, deleteData);
    const losses = deletedData(resourcesOf(resources, settings.prefixes), plan).filter(
      ({ name }) => !allowsDeleting(policy, name),
    );
    if (losses.length === 0) return [];
    if (settings.environment === args.stack) return dataLossMessage(args.stack, losses);
    const names = losses.map(({ name }) => name).join(", ");
    return `cannot update ${settings.environment} without deleting data: ${names}\nNothing was changed. To delete this data, add those names to policy.deleteData in that cluster's arguments for one update.`;
  });
  return refusals.join("\n");
}

/**
 * Decides whether an update may start. The program calls it before it registers any resource, also under `--target`. A
 * check at the time of deletion would come after other changes, and never for the disks that a cloud's provider deletes.
 * @param explainer gets the state if the update may start
 */
export async function checkData(args: CheckDataArgs, explainer?: Explainer): Promise<CheckDataResult> {
  // The recorded settings are secret. A passphrase that was typed at Pulumi's prompt does not reach this process.
  const resources = await recordedResources<Recorded>(args.qualifiedStack, { showSecrets: true })
    .catch(() => recordedResources<Recorded>(args.qualifiedStack))
    .catch((error: Error) => error);
  if (resources instanceof Error) {
    return {
      refusal: `cannot check whether this update deletes data, so nothing was changed. The state of ${args.stack} is unreadable: ${resources.message}`,
    };
  }
  const imageDisks = resources
    .map(({ urn }) => parseUrn(urn).name)
    .filter((name) => /-images-[0-9a-f]{12}$/.test(name));
  const refusal = refusalOf(resources, args);
  const wanted = args.clusters.map(({ settings }) => settings);
  if (!refusal) explainer?.start(wanted, resources);
  return { refusal, imageDisks, withoutLimits: clustersWithoutLimits(resources) };
}

export function clustersWithoutLimits(resources: readonly Recorded[]): string[] {
  return resources
    .filter(({ type, inputs }) => type === "drover:index:Identity" && inputs?.limitsByDefault !== true)
    .map(({ urn }) => parseUrn(urn).prefix);
}
