import type { Pod } from "@drover/lib/marathon/pod-types";
import type { Service } from "@drover/lib/marathon/services";
import { sharedVolume } from "@drover/lib/shared-volume";

const sharedAt = (hostPath: string) =>
  `${hostPath}/`.startsWith(`${sharedVolume.mountPoint}/`) ? sharedVolume.name : [];

/** The names of an app's block volumes, and of the shared volume if the app or pod mounts part of it. */
export function appVolumes({ container, pod }: Pick<Service, "container" | "pod">): string[] {
  const ofApp = (container?.volumes ?? []).flatMap((volume) => {
    // The driver lower-cases names.
    if ("external" in volume) return volume.external.name.toLowerCase();
    return "hostPath" in volume ? sharedAt(volume.hostPath) : [];
  });
  const ofPod = ((pod?.spec as Partial<Pod> | undefined)?.volumes ?? []).flatMap((volume) =>
    "host" in volume ? sharedAt(volume.host) : [],
  );
  return [...new Set([...ofApp, ...ofPod])];
}
