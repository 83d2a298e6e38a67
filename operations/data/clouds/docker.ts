import type { CloudDisks } from "./disks";

const dockerVolume = "docker:index/volume:Volume";
const blockVolume = "drover:index:BlockVolume";

export const dockerDisks: CloudDisks = {
  planned: ({ core, blockVolumes }) => [
    ...core.map(({ hostname }) => ({ type: dockerVolume, name: `${hostname}-data`, fixed: {} })),
    ...Object.keys(blockVolumes).map((name) => ({ type: blockVolume, name, fixed: {} })),
  ],
  contentOf({ type, inputs }, name, core) {
    // Without a store, the resource only declares another cloud's disk.
    if (type === blockVolume && inputs?.store) return { volume: name };
    // Slaves have such a disk, too.
    const host = [...core].find((hostname) => name === `${hostname}-data`);
    return type === dockerVolume && host ? { host } : undefined;
  },
};
