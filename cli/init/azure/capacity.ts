import { type EphemeralPlacement, ephemeralPlacement } from "../../../stacks/clouds/azure";
import type { Environment } from "../../../stacks/environment";
import type { Finding } from "../../terminal/format";
import { quota } from "../quota";
import { type MachineNeed, machineNeeds, publicAddresses } from "./needs";
import { type Subscription, versions } from "./subscription";

/** A quota and its current use. */
interface Usage {
  name: { value: string };
  currentValue: number;
  limit: number;
}

/** A machine size in a region. */
interface Sku {
  name: string;
  resourceType: string;
  family: string;
  capabilities?: { name: string; value: string }[];
  locationInfo?: { zones?: string[] }[];
  restrictions?: { type: string; reasonCode: string; restrictionInfo?: { zones?: string[] } }[];
}

/** Spot machines of all sizes share this quota, and count towards no other. */
const spotQuota = "lowPriorityCores";

const quotaLabels: Record<string, string> = { cores: "cores in the region", [spotQuota]: "cores of spot machines" };

/** The capability that gives the size of each kind of local storage, and its units per GiB. */
const localStorage: Record<EphemeralPlacement, [string, number]> = {
  ResourceDisk: ["MaxResourceVolumeMB", 1024],
  NvmeDisk: ["NvmeDiskSizeInMiB", 1024],
  CacheDisk: ["CachedDiskBytes", 1024 ** 3],
};

function capability(sku: Sku | undefined, wanted: string): string | undefined {
  return sku?.capabilities?.find(({ name }) => name === wanted)?.value;
}

function availabilityProblem(
  { zones }: MachineNeed,
  { restrictions = [], locationInfo = [] }: Sku,
): string | undefined {
  const regional = restrictions.find(({ type }) => type === "Location");
  if (regional) return `not for this subscription (${regional.reasonCode})`;
  const offered = locationInfo.flatMap((location) => location.zones ?? []);
  const absent = [...new Set(zones)].filter((zone) => !offered.includes(zone));
  if (absent.length > 0) return `not in zone ${absent.join(", ")} of this region`;
  const closed = restrictions.flatMap(({ type, restrictionInfo }) =>
    type === "Zone" ? (restrictionInfo?.zones ?? []) : [],
  );
  const restricted = [...new Set(zones)].filter((zone) => closed.includes(zone));
  return restricted.length > 0 ? `not for this subscription in zone ${restricted.join(", ")}` : undefined;
}

function hardwareProblem({ role, size }: MachineNeed, sku: Sku, { azure, machines }: Environment): string | undefined {
  if (capability(sku, "EncryptionAtHostSupported") === "False") return "it lacks encryption at host; choose another";
  if (role === "bastion") return undefined;
  // Data disks are found by their LUN, and Debian 12 has the udev rules for that only for SCSI.
  if (
    azure?.image.offer.startsWith("debian-12") &&
    capability(sku, "DiskControllerTypes")?.includes("SCSI") === false
  ) {
    return "it has only NVMe disks, which Drover cannot find on Debian 12; use Debian 13, or a size with SCSI such as v5";
  }
  const placement = role === "slave" && ephemeralPlacement(size);
  if (!placement) return undefined;
  const [name, unitsPerGb] = localStorage[placement];
  const localGb = Math.floor(Number(capability(sku, name) ?? Number.POSITIVE_INFINITY) / unitsPerGb);
  if (machines.slave.diskGb <= localGb) return undefined;
  return `its local disk has ${localGb} GB, but machines.slave.diskGb is ${machines.slave.diskGb}; lower that or choose another size`;
}

function quotaFinding(what: string, needed: number, usage: Usage | undefined): Finding {
  const raise = (limit: number) => `request ${limit} on the portal's Quotas page`;
  return quota(what, needed, usage?.currentValue ?? 0, usage?.limit ?? -1, raise);
}

/** Checks that every machine size is available and suitable, and the quotas for cores and disks. */
export async function sizeFindings(environment: Environment, subscription: Subscription): Promise<Finding[]> {
  const location = environment.azure?.location ?? "";
  const compute = "/providers/Microsoft.Compute";
  const filter = `&$filter=${encodeURIComponent(`location eq '${location}'`)}`;
  const [skus, usages] = await Promise.all([
    subscription.list<Sku>(`${compute}/skus`, versions.skus, "sizes", filter),
    subscription.list<Usage>(`${compute}/locations/${location}/usages`, versions.compute, `usage in ${location}`),
  ]);
  const findings: Finding[] = [];
  const cores = new Map<string, { steady: number; surge: number }>();
  for (const need of machineNeeds(environment)) {
    const sku = skus.find(({ name, resourceType }) => name === need.size && resourceType === "virtualMachines");
    const problem = sku
      ? (availabilityProblem(need, sku) ?? hardwareProblem(need, sku, environment))
      : "not in this region";
    if (problem) {
      const text = `${problem}: \`az vm list-skus --zone --location ${location}\``;
      findings.push({ what: `size ${need.size}`, ok: false, text });
    }
    const vcpus = Number(capability(sku, "vCPUs") ?? 0);
    for (const name of need.spot ? [spotQuota] : ["cores", ...(sku ? [sku.family] : [])]) {
      const { steady = 0, surge = 0 } = cores.get(name) ?? {};
      cores.set(name, { steady: steady + need.count * vcpus, surge: surge + need.surge * vcpus });
    }
  }
  const usageOf = (name: string) => usages.find((usage) => usage.name.value.toLowerCase() === name.toLowerCase());
  for (const [name, { steady, surge }] of cores) {
    const label = (quotaLabels[name] ?? `cores of ${name}`) + (surge > 0 ? ` (${surge} for upgrades)` : "");
    findings.push(quotaFinding(label, steady + surge, usageOf(name)));
  }
  return [...findings, quotaFinding("premium disks", environment.core.length, usageOf("PremiumDiskCount"))];
}

export async function addressFindings(environment: Environment, subscription: Subscription): Promise<Finding[]> {
  const path = `/providers/Microsoft.Network/locations/${environment.azure?.location}/usages`;
  const usages = await subscription.list<Usage>(path, versions.network, "network usage");
  const usage =
    usages.find(({ name }) => name.value === "StandardSkuPublicIpAddresses") ??
    usages.find(({ name }) => name.value === "PublicIPAddresses");
  return [quotaFinding("public addresses", publicAddresses, usage)];
}
