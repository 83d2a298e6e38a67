import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { imagePlatform } from "../../operations/docker/host-engine";
import { childName } from "../../plugins/drover/sdk/names";
import { type BuildRecord, stateFolder } from "../build-record";

/** A registry and its credentials. */
export interface PushTarget {
  /** Host, port and path. */
  server: string;
  /** Default: the host's `docker login`. */
  login?: { username: pulumi.Input<string>; password: pulumi.Input<string> };
}

/**
 * Writes a build context that only gives an existing image a new name. Its path and its content end up in the state,
 * so they must be the same on every host, wherever the package is installed.
 */
function retaggingContext(): string {
  const context = join(stateFolder, "publish");
  const dockerfile = join(context, "Dockerfile");
  mkdirSync(context, { recursive: true });
  writeFileSync(dockerfile, "ARG IMAGE\nFROM $IMAGE\n");
  chmodSync(dockerfile, 0o644);
  return context;
}

/**
 * Pushes the host's images to a registry.
 * @param images their references on the host
 * @returns the record with their references in the registry
 */
export function publishImages(
  build: BuildRecord,
  images: readonly string[],
  target: PushTarget,
  opts: pulumi.CustomResourceOptions,
): { build: BuildRecord; pushed: docker.Image[] } {
  const wanted = Object.entries(build.images).filter(([, image]) => images.includes(image));
  const references = Object.fromEntries(wanted.map(([name, image]) => [name, `${target.server}/${image}`]));
  const context = retaggingContext();
  // The default provider contacts the Docker engine even in a preview.
  const engine = { host: process.env.DOCKER_HOST || build.engine, disableDockerDaemonCheck: true };
  const provider = new docker.Provider(childName(opts, "image-publisher"), engine, opts);
  const pushed = wanted.map(
    ([name, image]) =>
      new docker.Image(
        childName(opts, `image-${name}`),
        {
          imageName: `${target.server}/${image}`,
          build: {
            context,
            args: { IMAGE: image },
            platform: imagePlatform,
            builderVersion: docker.BuilderVersion.BuilderV1,
          },
          registry: target.login && {
            server: target.server,
            username: target.login.username,
            password: pulumi.secret(target.login.password),
          },
        },
        { ...opts, provider },
      ),
  );
  return { build: { ...build, images: { ...build.images, ...references } }, pushed };
}
