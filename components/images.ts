import { cloudFacts } from "../stacks/clouds";
import type { Environment } from "../stacks/environment";
import { type ImageName, imageNamesOf } from "../stacks/settings/services";
import type { BuildRecord } from "./build-record";

/**
 * The image from `drover:images`, or else Drover's own.
 * @throws Error when there is none
 */
export function imageOf(name: ImageName, environment: Environment, build: BuildRecord): string {
  const image = environment.images[name] ?? build.images[name];
  if (!image) throw new Error(`there is no image ${name}; run \`drover setup\`, or set drover:images.${name}`);
  return image;
}

/** The environment's images that Drover builds. */
export function builtImages(environment: Environment, build: BuildRecord): string[] {
  const built = new Set(Object.values(build.images));
  return imageNamesOf(environment)
    .map((name) => imageOf(name, environment, build))
    .filter((image) => built.has(image));
}

/**
 * An update deletes a machine or container before it creates the new one, so a missing image must stop it first.
 * @param appFolders the folders of apps/ whose images the environment runs
 * @throws Error when set-up has not built an image that the environment needs
 */
export function assertImagesBuilt(environment: Environment, build: BuildRecord, appFolders: readonly string[]): void {
  const needed = [
    ...builtImages(environment, build),
    ...appFolders.map((folder) => build.appImages[folder]),
    ...(cloudFacts(environment).isSingleHost ? [build.images.machine, build.store] : []),
  ];
  const missing = build.unbuilt?.find((name) => needed.includes(name));
  if (missing)
    throw new Error(`${missing} is not built yet, so nothing was changed. Run: drover setup --for ${environment.name}`);
}
