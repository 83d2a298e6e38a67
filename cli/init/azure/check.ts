import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import { gather } from "../gather";
import { quota } from "../quota";
import { nameFindings, permissionFindings, providerFindings } from "./access";
import { type AzureCredentials, type AzureEndpoints, publicAzure } from "./credentials";
import { type MachineNeed, machineNeeds, publicAddresses } from "./needs";
import { Subscription } from "./subscription";

/** What the resource manager says of a quota. */
interface Usage {
  name: { value: string };
  currentValue: number;
  limit: number;
}

/** A size of machines in a region. */
interface Sku {
  name: string;
  resourceType: string;
  family: string;
  capabilities?: { name: string; value: string }[];
  locationInfo?: { zones?: string[] }[];
  restrictions?: { type: string; reasonCode: string; restrictionInfo?: { zones?: string[] } }[];
}

/** API versions that the answers' shapes were taken from. */
const versions = {
  subscriptions: "2022-12-01",
  compute: "2023-07-01",
  skus: "2021-07-01",
  network: "2023-09-01",
  features: "2021-07-01",
};

const askPortal = (limit: number) => `ask for ${limit} on the portal's page "Quotas"`;

/** Why a size cannot be had where it is wanted; undefined when it can. */
function sizeProblem({ zones }: MachineNeed, sku: Sku | undefined): string | undefined {
  if (!sku) return "not in this region";
  const restrictions = sku.restrictions ?? [];
  const everywhere = restrictions.find(({ type }) => type === "Location");
  if (everywhere) return `not for this subscription (${everywhere.reasonCode})`;
  const offered = (sku.locationInfo ?? []).flatMap((location) => location.zones ?? []);
  const absent = [...new Set(zones)].filter((zone) => !offered.includes(zone));
  if (absent.length > 0) return `not in zone ${absent.join(", ")} of this region`;
  const closed = restrictions.flatMap(({ type, restrictionInfo }) =>
    type === "Zone" ? (restrictionInfo?.zones ?? []) : [],
  );
  const refused = [...new Set(zones)].filter((zone) => closed.includes(zone));
  if (refused.length > 0) return `not for this subscription in zone ${refused.join(", ")}`;
  const canEncrypt = capability(sku, "EncryptionAtHostSupported") !== "False";
  return canEncrypt ? undefined : "it cannot encrypt at its host: choose another one";
}

function capability(sku: Sku, wanted: string): string | undefined {
  return sku.capabilities?.find(({ name }) => name === wanted)?.value;
}

/** Spot machines have a quota of their own, whatever their size. */
const spotQuota = "lowPriorityCores";

async function sizeFindings(environment: Environment, subscription: Subscription): Promise<Finding[]> {
  const location = environment.azure?.location ?? "";
  const compute = "/providers/Microsoft.Compute";
  const filter = `&$filter=${encodeURIComponent(`location eq '${location}'`)}`;
  const [{ value: skus }, { value: usages }] = await Promise.all([
    subscription.get<{ value: Sku[] }>(`${compute}/skus`, versions.skus, "sizes", filter),
    subscription.get<{ value: Usage[] }>(
      `${compute}/locations/${location}/usages`,
      versions.compute,
      `usage in ${location}`,
    ),
  ]);
  const found: Finding[] = [];
  const cores = new Map([["cores", 0]]);
  const add = (name: string, number: number) => cores.set(name, (cores.get(name) ?? 0) + number);
  for (const need of machineNeeds(environment)) {
    const { size, count, spot } = need;
    const sku = skus.find(({ name, resourceType }) => name === size && resourceType === "virtualMachines");
    const problem = sizeProblem(need, sku);
    if (problem !== undefined) {
      const text = `${problem}: \`az vm list-skus --zone --location ${environment.azure?.location}\``;
      found.push({ what: `size ${size}`, ok: false, text });
    }
    const vcpus = count * Number((sku && capability(sku, "vCPUs")) ?? 0);
    for (const name of spot ? [spotQuota] : ["cores", ...(sku ? [sku.family] : [])]) add(name, vcpus);
  }
  const shown = (name: string) =>
    name === "cores" ? "cores in the region" : name === spotQuota ? "cores of spot machines" : `cores of ${name}`;
  const against = (what: string, needed: number, name: string) => {
    const usage = usages.find((candidate) => candidate.name.value.toLowerCase() === name.toLowerCase());
    return quota(what, needed, usage?.currentValue ?? 0, usage?.limit ?? -1, askPortal);
  };
  return [
    ...found,
    ...[...cores].map(([name, needed]) => against(shown(name), needed, name)),
    against("premium disks", environment.core.length, "PremiumDiskCount"),
  ];
}

/** Publishers withdraw old versions of their images. */
async function imageFindings({ azure }: Environment, subscription: Subscription): Promise<Finding[]> {
  if (!azure) return [];
  const { publisher, offer, sku, version } = azure.image;
  const place = `/providers/Microsoft.Compute/locations/${azure.location}/publishers/${publisher}`;
  const path = `${place}/artifacttypes/vmimage/offers/${offer}/skus/${sku}/versions`;
  const names = (await subscription.get<{ name: string }[]>(path, versions.compute, "versions of the image")).map(
    ({ name }) => name,
  );
  if (names.includes(version)) return [{ what: "image", ok: true, text: `${offer} ${version}` }];
  const newest = names.sort((a, b) => a.localeCompare(b, "en", { numeric: true })).at(-1) ?? "there is none";
  return [{ what: "image", ok: false, text: `${offer} has no version ${version}; the newest is ${newest}` }];
}

async function addressFindings(environment: Environment, subscription: Subscription): Promise<Finding[]> {
  const path = `/providers/Microsoft.Network/locations/${environment.azure?.location}/usages`;
  const { value } = await subscription.get<{ value: Usage[] }>(path, versions.network, "usage of the network");
  const usage =
    value.find(({ name }) => name.value === "StandardSkuPublicIpAddresses") ??
    value.find(({ name }) => name.value === "PublicIPAddresses");
  return [quota("public addresses", publicAddresses, usage?.currentValue ?? 0, usage?.limit ?? -1, askPortal)];
}

async function featureFindings(subscription: Subscription): Promise<Finding[]> {
  const path = "/providers/Microsoft.Features/providers/Microsoft.Compute/features/EncryptionAtHost";
  const { properties } = await subscription.get<{ properties?: { state?: string } }>(
    path,
    versions.features,
    "features of the subscription",
  );
  const register = "az feature register --namespace Microsoft.Compute --name EncryptionAtHost";
  return [
    properties?.state === "Registered"
      ? { what: "encryption at host", ok: true, text: "switched on" }
      : { what: "encryption at host", ok: false, text: `${properties?.state ?? "unknown"}; switch it on: ${register}` },
  ];
}

/**
 * Looks at a subscription: do the credentials work and suffice, are sizes, image and names there to be had, is there room.
 * @throws Error when the credentials are refused or Azure does not answer
 */
export async function checkAzure(
  environment: Environment,
  credentials: AzureCredentials,
  endpoints: AzureEndpoints = publicAzure,
): Promise<Finding[]> {
  const subscription = new Subscription(credentials, endpoints);
  const { displayName, state } = await subscription.get<{ displayName: string; state: string }>(
    "",
    versions.subscriptions,
    "Azure refuses the credentials",
  );
  return [
    { what: "credentials", ok: state === "Enabled", text: `${displayName}, ${state}` },
    ...(await gather({
      roles: permissionFindings(subscription),
      "resource providers": providerFindings(subscription, environment),
      names: nameFindings(subscription, environment),
      "sizes and cores": sizeFindings(environment, subscription),
      "public addresses": addressFindings(environment, subscription),
      "encryption at host": featureFindings(subscription),
      image: imageFindings(environment, subscription),
    })),
  ];
}
