import type * as pulumi from "@pulumi/pulumi";
import type { LoopStore } from "../../plugins/drover/block-store/store";
import { BlockVolume } from "../../plugins/drover/sdk/resources";
import { keptIf } from "../retention";
import type { PlannedVolume } from "./declared-volumes";

/**
 * Declares a block volume, and rejects changes that would lose its data. On Docker this resource is also the volume.
 * @param store on Docker, where the volume is kept; other clouds create a disk that depends on the declaration
 */
export function declaredVolume(
  volume: PlannedVolume,
  opts: pulumi.CustomResourceOptions,
  store?: pulumi.Input<LoopStore>,
): BlockVolume {
  const { name, sizeGb, fs, type, zone } = volume;
  return new BlockVolume(name, { name, sizeGb, fs, type, zone, store }, { ...opts, ...keptIf(volume.protect) });
}
