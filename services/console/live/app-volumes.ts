import type { App } from "@drover/lib/marathon/types";
import { sharedVolume } from "@drover/lib/shared-volume";

/** The names of an app's block volumes, and of the shared volume if the app mounts part of it. */
export function appVolumes({ container }: Pick<App, "container">): string[] {
  const names = (container?.volumes ?? []).flatMap((volume) => {
    // The driver lower-cases names.
    if ("external" in volume) return volume.external.name.toLowerCase();
    const isShared = "hostPath" in volume && `${volume.hostPath}/`.startsWith(`${sharedVolume.mountPoint}/`);
    return isShared ? sharedVolume.name : [];
  });
  return [...new Set(names)];
}
