import { existsSync } from "node:fs";
import { execAsRoot } from "../host/root";
import type { SetUpStep } from "./step";

/** Devices that machines on Docker need, by kernel module. */
const devices: Readonly<Record<string, string>> = { loop: "/dev/loop-control", fuse: "/dev/fuse" };

const missing = () => Object.entries(devices).filter(([, device]) => !existsSync(device));

/** Block volumes are loop devices, and the shared volume is mounted through FUSE. */
export const kernelDevices: SetUpStep = {
  name: "kernel modules",
  limitMinutes: 2,
  check: async () => missing().length === 0,
  async apply(note) {
    for (const [module, device] of missing()) {
      note(`loading ${module}`);
      await execAsRoot("modprobe", [module], { timeoutMs: 30_000 });
      if (!existsSync(device)) throw new Error(`the kernel has no ${device}, not even with its module ${module}`);
    }
  },
};
