/** The shared volume's name and its mount point on every slave. */
export const sharedVolume = { name: "gv0", mountPoint: "/mnt/gv0" } as const;
