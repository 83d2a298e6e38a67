import { volumeZones } from "../../../stacks/clouds/openstack";
import { type CloudDisks, contentByName } from "./disks";

const type = "openstack:blockstorage/volume:Volume";

export const openStackDisks: CloudDisks = {
  planned: ({ core, machines, blockVolumes, openstack }) => [
    ...core.map(({ hostname, zone }) => ({
      type,
      name: `${hostname}-data`,
      // Cinder keeps the value that it has when one is omitted.
      fixed: {
        ...(volumeZones(openstack ?? {}).includes(zone) && { availabilityZone: zone }),
        ...(openstack?.volumeType && { volumeType: openstack.volumeType }),
      },
      size: { input: "size", gb: machines.core.diskGb },
    })),
    // The declaration itself rejects a smaller size, and another type or zone.
    ...Object.keys(blockVolumes).map((name) => ({ type, name: `volume-${name}`, fixed: {} })),
  ],
  contentOf: contentByName(type),
};
