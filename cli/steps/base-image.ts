import { baseImages, ensureBaseImage, isCurrent } from "../images/base-image";
import type { SetUpStep } from "./step";

export const baseImageStep: SetUpStep = {
  name: "base image",
  limitMinutes: 12,
  check: async () => (await Promise.all(baseImages.map((image) => isCurrent(image)))).every(Boolean),
  apply: ensureBaseImage,
};
