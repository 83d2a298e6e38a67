import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeAtomically } from "../compile/stamp";
import { root } from "../host/paths";
import { patchDate } from "../host/versions";

/** The project's patch level. It is committed, so that image tags are the same on every host. */
export const patchLevelFile = join(root, "stacks", "patch-level");

/** The image label that holds the patch level. Containers inherit it. */
export const patchLevelLabel = "drover.patch-level";

const asLevel = (time: Date) => time.toISOString().replace(/\.\d+Z$/, "Z");

let proposed: string | undefined;

/**
 * Makes this process build images for the level `now`, without changing the project's file.
 * @param now undefined returns to the project's level
 */
export function proposePatchLevel(now: Date | undefined): void {
  proposed = now && asLevel(now);
}

/** Whether this process may still return to the project's previous level. */
export const isPatchLevelProposed = (): boolean => proposed !== undefined;

/**
 * The time at which Debian's packages in the images were current, at the earliest: the later of the project's patch
 * level, the release's and a proposed one.
 * @throws Error when the file is invalid
 */
export function patchLevel(file = patchLevelFile): string {
  const recorded = recordedLevel(file);
  return proposed !== undefined && proposed > recorded ? proposed : recorded;
}

function recordedLevel(file: string): string {
  if (!existsSync(file)) return patchDate;
  const text = readFileSync(file, "utf8").trim();
  const time = new Date(text);
  if (Number.isNaN(time.getTime()) || asLevel(time) !== text) {
    throw new Error(
      `${file} must contain one UTC time, such as 2027-01-31T09:00:00Z. After a merge conflict, keep the later one.`,
    );
  }
  return text > patchDate ? text : patchDate;
}

/** Sets the project's patch level to `now`, unless it is later already. @returns the level */
export function raisePatchLevel(now: Date, file = patchLevelFile): string {
  if (asLevel(now) > recordedLevel(file)) writeAtomically(file, `${asLevel(now)}\n`);
  return patchLevel(file);
}
