import { blockStoreFolder, loopControl, loopDeviceRule } from "@drover/lib/block-volume";
import type { CloudFacts } from "./cloud";

/** The volume types of the local block store. */
const volumeTypes = ["thin", "thick"];

/** Machines as containers on one Docker engine. */
export const dockerFacts: CloudFacts = {
  // Local machines are disposable, so a preview is not worth its time.
  previewsFirst: false,
  isSingleHost: true,
  machineType: "docker:index/container:Container",
  // The bricks are on the host's own disk, and a share of its size could exceed its free space.
  diskReserveGb: 2,
  // Otherwise every slave would offer all of the host's resources.
  slaveOffers: { cpus: 4, memoryMb: 2048, diskMb: 10_000 },
  bootLog: (stack, hostname) => `docker logs drover-${stack}-${hostname}`,
  volumes: {
    backend: "loop",
    options: [
      `--device=${loopControl}`,
      `--device-cgroup-rule=${loopDeviceRule}`,
      `--volume=${blockStoreFolder}:${blockStoreFolder}`,
    ],
    defaultType: () => undefined,
    problem({ type, zone }) {
      if (zone !== undefined) return { key: "zone", allowed: "omitted; on Docker, volumes have no zone" };
      const isKnown = type === undefined || volumeTypes.includes(type);
      return isKnown ? undefined : { key: "type", allowed: `one of ${volumeTypes.join(", ")}` };
    },
  },
};
