import { resourceGroups } from "../../../stacks/clouds/azure";
import { type CloudDisks, contentByName } from "./disks";

const type = "azure-native:compute:Disk";

export const azureDisks: CloudDisks = {
  planned({ name, core, machines, blockVolumes, azure }) {
    const location = azure?.location ?? "";
    const groups = resourceGroups(name, azure?.resourceGroup);
    return [
      ...core.map(({ hostname, zone }) => ({
        type,
        name: `${hostname}-data`,
        fixed: { location, resourceGroupName: groups.main, zones: azure?.zones.includes(zone) ? [zone] : [] },
        size: { input: "diskSizeGB", gb: machines.core.diskGb },
      })),
      // The declaration itself rejects a smaller size, and another type or zone.
      ...Object.keys(blockVolumes).map((volume) => ({
        type,
        name: `volume-${volume}`,
        fixed: { location, resourceGroupName: groups.slaves },
      })),
    ];
  },
  contentOf: contentByName(type),
};
