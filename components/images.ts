import type { Environment } from "../stacks/environment";
import { type ImageName, imageNamesOf } from "../stacks/settings/services";
import type { LocalSetUp } from "./local-setup";

/**
 * An image: the environment's own choice, else the one built here.
 * @throws Error when there is none
 */
export function imageOf(name: ImageName, environment: Environment, local: LocalSetUp): string {
  const image = environment.images[name] ?? local.images[name];
  if (!image) throw new Error(`there is no image ${name}; run \`npm run setup\`, or set drover:images.${name}`);
  return image;
}

/** Those of the environment's images that were built on this computer. */
export function builtImages(environment: Environment, local: LocalSetUp): string[] {
  const built = new Set(Object.values(local.images));
  return imageNamesOf(environment)
    .map((name) => imageOf(name, environment, local))
    .filter((image) => built.has(image));
}
