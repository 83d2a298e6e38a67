import type { Manifest, SavedBlockVolume } from "@drover/lib/backup/contents";
import { sharedVolume } from "@drover/lib/shared-volume";
import type { DataLoss } from "../../operations/data/losses";
import type { RestoreStep } from "./definitions";
import type { Journal } from "./journal";
import { isEverything, type Selection } from "./selection";

export interface VolumeStep extends RestoreStep {
  volume: SavedBlockVolume;
  loss?: DataLoss;
}

export interface VolumePlanInput {
  manifest: Manifest;
  selection: Selection;
  journal: Journal;
  /** Volumes of the cluster that may hold data. */
  used: readonly string[];
  /** Volumes whose apps or jobs are not stopped. */
  active: readonly string[];
  isOrigin: boolean;
}

export const sharedVolumeName = `shared-volume:${sharedVolume.name}`;

/** @param mounted the volumes of the selected apps and jobs, which come along with them */
export function selectedBlockVolumes(
  manifest: Manifest,
  selection: Selection,
  mounted: ReadonlySet<string>,
): SavedBlockVolume[] {
  return manifest.blockVolumes
    .filter(({ name }) => isEverything(selection) || selection.volumes.includes(name) || mounted.has(name))
    .filter(({ name }) => !selection.skip.includes(`volume:${name}`));
}

/**
 * A volume with data is replaced only with permission. In the cluster that was backed up, its data is newer than the
 * backup, so it is kept unless it is named. In another cluster it is probably an app's freshly initialized directory,
 * and keeping it silently would look like a complete restore, so the user has to decide.
 */
export function planBlockVolumes(volumes: readonly SavedBlockVolume[], input: VolumePlanInput): VolumeStep[] {
  const { manifest, selection, journal, used, active, isOrigin } = input;
  return volumes.map((volume): VolumeStep => {
    const name = `volume:${volume.name}` as const;
    const step = (action: RestoreStep["action"], ...notes: string[]) => ({ name, volume, action, notes });
    const isNamed = selection.volumes.includes(volume.name);
    const loss = { name, what: `the current files of the block volume ${volume.name}` };
    if (Object.hasOwn(journal.incomplete, volume.name)) {
      // The earlier permission covers neither another backup nor what an app has written since.
      const isCovered = journal.incomplete[volume.name] === manifest.id && !active.includes(volume.name);
      return { ...step("replace", "an interrupted restore left it incomplete"), ...(!isCovered && { loss }) };
    }
    if (!used.includes(volume.name)) return step("create", `${volume.sizeGb} GB`);
    if (journal.restored[volume.name] === manifest.id) return step("keep", "the interrupted restore finished it");
    if (isOrigin && !isNamed && !selection.deleteData.includes(name)) {
      return step("keep", `NOT restored, because it has newer data; --delete-data ${name} restores it`);
    }
    return { ...step("replace", "its current files are deleted"), loss };
  });
}

/**
 * The shared volume also holds the registry's images.
 * @param needsImages whether a selected app or job runs an image from the registry of another cluster
 */
export function planSharedVolume(
  { manifest, selection }: VolumePlanInput,
  needsImages: boolean,
): RestoreStep | undefined {
  if (!manifest.sharedVolume || selection.skip.includes(sharedVolumeName)) return undefined;
  if (isEverything(selection) || selection.sharedVolume) {
    return {
      name: sharedVolumeName,
      action: "update",
      notes: ["saved files overwrite current ones; other files stay"],
    };
  }
  if (!needsImages) return undefined;
  return { name: sharedVolumeName, action: "keep", notes: ["holds the saved images; --shared-volume restores them"] };
}
