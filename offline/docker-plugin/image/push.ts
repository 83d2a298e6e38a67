import { engineMessage } from "../../../operations/docker/engine-errors";
import { repository, tagOf } from "../../../operations/docker/image-name";
import { followProgress } from "../../../operations/docker/progress";
import type { Operation } from "../resources/resource";
import type { ImageInputs } from "../schema/image";

/** Pushes the image to its registry. */
export async function pushImage(operation: Operation, { imageName, registry }: ImageInputs): Promise<void> {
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
