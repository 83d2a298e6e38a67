import * as pulumi from "@pulumi/pulumi";
import { childName } from "../../plugins/drover/sdk/names";
import { AppImage, type Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { BuildRecord } from "../build-record";
import type { PublicEndpoint } from "../cloud";
import { endpointAccess } from "../ready";
import { inRegistry } from "./app-folder";
import { composeImages, imageFolders, withImages } from "./app-images";
import type { DeclaredApps } from "./declared-apps";

export interface PushImagesArgs {
  environment: Environment;
  identity: Identity;
  endpoint: PublicEndpoint;
  build: BuildRecord;
  /** The cluster's registry app, if it has one. */
  registry: pulumi.Resource | undefined;
}

/**
 * Pushes the images from apps/ and from Compose builds that these apps use to the cluster's registry.
 * @returns the apps with their current image tags, and a resource that completes when all images are pushed
 */
export function pushImages(
  declared: DeclaredApps,
  { environment, identity, endpoint, build, registry }: PushImagesArgs,
  opts: pulumi.ComponentResourceOptions,
): { apps: DeclaredApps; pushed: pulumi.Resource | undefined } {
  const folders = imageFolders(declared);
  const built = composeImages(declared);
  if (folders.length + built.length === 0 || !registry) return { apps: declared, pushed: undefined };
  const imageOf = (folder: string) => build.appImages[folder] ?? "";
  const pushed = new pulumi.ComponentResource("drover:index:AppImages", childName(opts, "app-images"), {}, opts);
  const { username, password } = identity;
  const frontDoor = endpointAccess(environment, identity, endpoint);
  for (const folder of folders) {
    const args = { image: imageOf(folder), frontDoor, username, password };
    new AppImage(`image-${folder}`, args, { parent: pushed, dependsOn: registry });
  }
  for (const image of built) {
    const name = `image-${image.slice(inRegistry.length).replace(/:.*/, "").replace("/", "_")}`;
    new AppImage(name, { image, frontDoor, username, password }, { parent: pushed, dependsOn: registry });
  }
  return { apps: withImages(declared, imageOf), pushed };
}
