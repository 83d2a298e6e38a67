import { maxSizeGb } from "@drover/lib/azure-disk";
import { version } from "@pulumi/azure-native/package.json";
import * as z from "zod";
import { plainWord, zones } from "../patterns";
import { type CloudFacts, comingDisks, type VolumeProblem, type WantedVolume, zoneProblem } from "./cloud";

/** What only Azure needs to know. */
export const azure = z.strictObject({
  /** Region, such as `westeurope`. */
  location: plainWord,
  /**
   * Resource group. Slaves and block volumes are in a second one that ends in `-slaves`. Default:
   * `drover-<environment>`.
   */
  resourceGroup: plainWord.max(90, "at most 90 characters").optional(),
  /** Availability zones. Leave it empty in a region without zones. */
  zones: zones.default(["1", "2", "3"]),
  /** The machines' image. */
  image: z.strictObject({
    /** Image publisher. */
    publisher: plainWord.default("Debian"),
    /** Image offer. */
    offer: plainWord.default("debian-12"),
    /** Image SKU. */
    sku: plainWord.default("12-gen2"),
    /** An exact version, not `latest`. */
    version: plainWord.refine((version) => version !== "latest", "an exact version, not latest"),
  }),
});

export type AzureSettings = z.infer<typeof azure>;

/** A role holds for all of a resource group, so what slaves may touch has one of its own. */
export function resourceGroups(stack: string, main = `drover-${stack}`) {
  // Azure allows 90 characters.
  return { main, slaves: `${main.slice(0, 83)}-slaves` };
}

/** What a machine is where an environment names no size. */
export const defaultSizes = { core: "Standard_D4s_v5", slave: "Standard_D4ds_v5", bastion: "Standard_B2ts_v2" };

/** Types of disks: replicated within one zone, or over the region's. */
const diskTypes = { oneZone: "StandardSSD_LRS", allZones: "StandardSSD_ZRS" };

function diskProblem(volume: WantedVolume, zones: readonly string[]): VolumeProblem | undefined {
  const { sizeGb, type, zone } = volume;
  const wrongZone = zoneProblem(volume, zones);
  if (wrongZone) return wrongZone;
  if (sizeGb > maxSizeGb) return { key: "sizeGb", allowed: `at most ${maxSizeGb}, the largest managed disk` };
  const isOfAllZones = type?.endsWith("_ZRS") ?? false;
  if (isOfAllZones && zone !== undefined) return { key: "zone", allowed: `left out; disks of ${type} are in no zone` };
  if (zones.length > 0 && !isOfAllZones && zone === undefined) {
    const allowed = "one that all zones have (…_ZRS); or name the one zone whose slaves can have it in zone";
    return { key: "type", allowed };
  }
  return undefined;
}

export function azureFacts(settings: Pick<AzureSettings, "zones" | "resourceGroup"> = { zones: [] }): CloudFacts {
  const { zones, resourceGroup } = settings;
  return {
    plugin: { name: "azure-native", version },
    previewsFirst: true,
    machineType: "azure-native:compute:VirtualMachine",
    slavesDrainThemselves: true,
    slaveOffers: {},
    zones,
    bootLog: (stack, hostname) =>
      `az vm boot-diagnostics get-boot-log --resource-group ${resourceGroups(stack, resourceGroup).main} --name drover-${stack}-${hostname}`,
    volumes: {
      backend: "azuredisk",
      // The kernel is told there to look at a disk that has grown; a container's own view of it is read-only.
      options: [...comingDisks, "--volume=/sys/devices:/sys/devices"],
      defaultType: (zone) => (zones.length > 0 && zone === undefined ? diskTypes.allZones : diskTypes.oneZone),
      problem: (volume) => diskProblem(volume, zones),
    },
  };
}
