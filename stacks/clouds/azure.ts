import { maxSizeGb } from "@drover/lib/azure-disk";
import { version } from "@pulumi/azure-native/package.json";
import * as z from "zod";
import { plainWord, zones } from "../patterns";
import { type CloudFacts, comingDisks, type VolumeProblem, type WantedVolume, zoneProblem } from "./cloud";

/** The settings in `drover:azure`. */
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
  /**
   * SKU of the NAT gateway. `StandardV2` survives the loss of a zone, but some regions lack it. Changing it changes the
   * cluster's outbound address.
   */
  natGateway: z.enum(["Standard", "StandardV2"]).default("Standard"),
  /** The machines' image. */
  image: z.strictObject({
    /** Image publisher. */
    publisher: plainWord.default("Debian"),
    /** Image offer. New environments set `debian-13`. */
    offer: plainWord.default("debian-12"),
    /** Image SKU. New environments set `13-gen2`. */
    sku: plainWord.default("12-gen2"),
    /** An exact version, not `latest`. */
    version: plainWord.refine((version) => version !== "latest", "an exact version, not latest"),
  }),
});

export type AzureSettings = z.infer<typeof azure>;

/** A role applies to a whole resource group, so the resources that slaves may change have a separate one. */
export function resourceGroups(stack: string, main = `drover-${stack}`) {
  // Azure allows 90 characters.
  return { main, slaves: `${main.slice(0, 83)}-slaves` };
}

/** The machine sizes of an environment that sets none. */
export const defaultSizes = { core: "Standard_D4s_v5", slave: "Standard_D4ds_v5", bastion: "Standard_B2ts_v2" };

export type EphemeralPlacement = "ResourceDisk" | "NvmeDisk" | "CacheDisk";

/**
 * Where a size stores an ephemeral OS disk. Sizes with a `d` have a local disk, which is NVMe from v6 on. Sizes with an
 * `s` up to v3 have a cache. Other sizes have neither.
 */
export function ephemeralPlacement(size: string): EphemeralPlacement | undefined {
  const match = /^Standard_[A-Z]+\d+(?:-\d+)?([a-z]*)(?:_v(\d+))?$/.exec(size);
  if (!match) return undefined;
  const [, letters = "", versionText = "1"] = match;
  const version = Number(versionText);
  if (letters.includes("d") && version >= 4) return version >= 6 ? "NvmeDisk" : "ResourceDisk";
  return letters.includes("s") && version <= 3 && !size.startsWith("Standard_B") ? "CacheDisk" : undefined;
}

/** The batch size of a rolling upgrade, in percent of the pool. Azure accepts 5 to 100. */
export function upgradeBatchPercent(slaves: number, maxUnavailable: number): number {
  return Math.min(100, Math.max(5, Math.floor((100 * maxUnavailable) / Math.max(1, slaves))));
}

const diskTypes = { oneZone: "StandardSSD_LRS", allZones: "StandardSSD_ZRS" };

function diskProblem(volume: WantedVolume, zones: readonly string[]): VolumeProblem | undefined {
  const { sizeGb, type, zone } = volume;
  const wrongZone = zoneProblem(volume, zones);
  if (wrongZone) return wrongZone;
  if (sizeGb > maxSizeGb) return { key: "sizeGb", allowed: `at most ${maxSizeGb}, the largest managed disk` };
  const isOfAllZones = type?.endsWith("_ZRS") ?? false;
  if (isOfAllZones && zone !== undefined) return { key: "zone", allowed: `left out; disks of ${type} are in no zone` };
  if (zones.length > 0 && !isOfAllZones && zone === undefined) {
    const allowed = "a zone-redundant type (…_ZRS), unless zone is set";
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
      // The driver writes there to rescan a grown disk, and a container's own /sys is read-only.
      options: [...comingDisks, "--volume=/sys/devices:/sys/devices"],
      defaultType: (zone) => (zones.length > 0 && zone === undefined ? diskTypes.allZones : diskTypes.oneZone),
      problem: (volume) => diskProblem(volume, zones),
    },
  };
}
