import { ensureBaseImage, hasBaseImage } from "../images/base-image";
import type { Step } from "./step";

export { baseImage } from "../images/base-image";

export const baseImageStep: Step = {
  name: "base image",
  limitMinutes: 12,
  check: hasBaseImage,
  apply: ensureBaseImage,
};
