import { maxVolumeName, volumeNamePattern } from "@drover/lib/block-volume";
import { BadRequest } from "./bad-request";

/**
 * A volume's name in the cloud, in ZooKeeper and on disk. It is in lower case, because Azure ignores case.
 * @param what the subject of the error message
 * @throws BadRequest that states the naming rules
 */
export function canonicalName(name: unknown, what = "volume name"): string {
  const canonical = typeof name === "string" ? name.toLowerCase() : "";
  if (canonical.length > maxVolumeName || !volumeNamePattern.test(canonical)) {
    const shown = JSON.stringify(name)?.slice(0, 80) ?? "nothing";
    throw new BadRequest(
      `${what} ${shown} is invalid: use letters, digits, dashes, underscores and single inner dots, at most ${maxVolumeName} characters`,
    );
  }
  return canonical;
}
