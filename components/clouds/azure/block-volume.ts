import { formattedTag, volumeTags } from "@drover/lib/block-volume";
import * as compute from "@pulumi/azure-native/compute";
import { childName } from "../../../plugins/drover/sdk/names";
import { importable, keptIf } from "../../retention";
import { declaredVolume } from "../../storage/block-volume";
import type { PlannedVolume } from "../../storage/declared-volumes";
import { placed, type Scope } from "./scope";

/** A declared block volume, with the name and tags that the volume driver searches for. */
export function managedDisk(scope: Scope, volume: PlannedVolume): compute.Disk {
  const { environment, opts } = scope;
  const { name, sizeGb, fs, type, zone, protect } = volume;
  const place = placed(scope, "block-volume");
  return new compute.Disk(
    childName(opts, `volume-${name}`),
    {
      ...place,
      tags: { ...place.tags, ...volumeTags(environment.name, fs) },
      diskName: name,
      sku: type === undefined ? undefined : { name: type },
      diskSizeGB: sizeGb,
      creationData: { createOption: "Empty" },
      zones: zone === undefined ? undefined : [zone],
      networkAccessPolicy: "DenyAll",
      publicNetworkAccess: "Disabled",
    },
    {
      ...opts,
      ...keptIf(protect),
      ...importable,
      dependsOn: declaredVolume(volume, { parent: opts.parent }),
      // The volume driver sets this tag.
      ignoreChanges: [`tags["${formattedTag}"]`],
    },
  );
}
