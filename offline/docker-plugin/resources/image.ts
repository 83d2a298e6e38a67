import { join } from "node:path";
import type Docker from "dockerode";
import { engineMessage, unlessMissing } from "../../../operations/docker/engine-errors";
import { registryServer, repository, tagOf } from "../../../operations/docker/image-name";
import { followProgress } from "../../../operations/docker/progress";
import { buildImage } from "../image/build";
import { contextDigest, readContext } from "../image/context";
import { type BuildInputs, type ImageInputs, imageDerived, imageInputs } from "../schema/image";
import { hasUnknown, UNKNOWN, type Values } from "../server/values";
import type { Operation, ResourceType } from "./resource";

/** As with the official plugin, deleting the resource keeps the image: other containers may use it. */
export const image: ResourceType<ImageInputs> = {
  inputs: imageInputs,
  derived: imageDerived,
  autoNamed: false,
  computed: ["baseImageName", "context", "dockerfile", "platform", "registryServer", "repoDigest"],

  async complete(inputs) {
    if (hasUnknown(inputs.build)) return { ...inputs, contextDigest: UNKNOWN };
    try {
      return { ...inputs, contextDigest: await contextDigest(await readContext(inputs.build as BuildInputs)) };
    } catch (error) {
      return [{ property: "build", reason: (error as Error).message }];
    }
  },

  async create(operation, inputs) {
    return { id: inputs.imageName, outputs: await buildAndPush(operation, inputs) };
  },

  async read({ connection: { docker } }, id, known) {
    const info = await unlessMissing(docker.getImage(known.imageName ?? id).inspect());
    if (info === undefined) return undefined;
    const { repoDigest } = known as { repoDigest?: string };
    // If the name now refers to another image, clear the digest to force a rebuild.
    const same = repoDigest === undefined || info.Id === repoDigest || (info.RepoDigests ?? []).includes(repoDigest);
    return { id, outputs: same ? known : { ...known, contextDigest: "" } };
  },

  async update(operation, _id, _olds, news) {
    return buildAndPush(operation, news);
  },
};

/** Builds the image, pushes it unless `skipPush` is set, and returns the outputs. */
async function buildAndPush(operation: Operation, inputs: ImageInputs): Promise<Values> {
  const { docker } = operation.connection;
  const { imageName, build } = inputs;
  const context = await readContext(build ?? {});
  await buildImage(operation, inputs, context);
  if (inputs.skipPush !== true) await pushImage(operation, inputs);
  return {
    ...(inputs as Values),
    baseImageName: imageName,
    context: build?.context ?? ".",
    dockerfile: build?.dockerfile ?? join(build?.context ?? ".", "Dockerfile"),
    registryServer: inputs.registry?.server ?? registryServer(imageName),
    ...(await builtImage(docker, imageName)),
  };
}

/** The image's platform, and its repository digest if it was pushed or else its id. */
async function builtImage(docker: Docker, imageName: string): Promise<{ repoDigest: string; platform: string }> {
  const { Id, RepoDigests, Os, Architecture } = await docker.getImage(imageName).inspect();
  const pushed = (RepoDigests ?? []).find((digest) => digest.startsWith(`${repository(imageName)}@`));
  return { repoDigest: pushed ?? Id, platform: `${Os}/${Architecture}` };
}

/** Pushes the image to its registry. */
async function pushImage(operation: Operation, { imageName, registry }: ImageInputs): Promise<void> {
  const { docker } = operation.connection;
  const authconfig = {
    username: registry?.username ?? "",
    password: registry?.password ?? "",
    serveraddress: registry?.server ?? "",
  };
  try {
    operation.log("status", `pushing ${imageName}`);
    const stream = await docker.getImage(repository(imageName)).push({ authconfig, tag: tagOf(imageName) });
    await followProgress(stream);
  } catch (error) {
    throw new Error(
      `image ${imageName} was built on ${operation.host}, but cannot be pushed: ${engineMessage(error)}; check the name and \`registry\`, or set \`skipPush: true\` to keep the image on that host`,
    );
  }
}
