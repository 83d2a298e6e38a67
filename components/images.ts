import type { Environment } from "../stacks/environment";
import { type ImageName, imageNamesOf } from "../stacks/settings/services";
import type { LocalSetUp } from "./local-setup";

/**
 * The image from `drover:images`, or else Drover's own.
 * @throws Error when there is none
 */
export function imageOf(name: ImageName, environment: Environment, local: LocalSetUp): string {
  const image = environment.images[name] ?? local.images[name];
  if (!image) throw new Error(`there is no image ${name}; run \`drover setup\`, or set drover:images.${name}`);
  return image;
}

/** The environment's images that Drover builds. */
export function builtImages(environment: Environment, local: LocalSetUp): string[] {
  const built = new Set(Object.values(local.images));
  return imageNamesOf(environment)
    .map((name) => imageOf(name, environment, local))
    .filter((image) => built.has(image));
}
