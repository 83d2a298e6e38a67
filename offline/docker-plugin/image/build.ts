import type { ImageBuildOptions } from "dockerode";
import { engineMessage } from "../../../operations/docker/engine-errors";
import { followProgress } from "../../../operations/docker/progress";
import { requestBody } from "../../../operations/docker/request-body";
import type { Operation } from "../resources/resource";
import type { BuildInputs, ImageInputs } from "../schema/image";
import { type BuildMessage, logLines } from "./build-log";
import { archive, type BuildContext } from "./context";

/** How many lines of a failed build's log go into the error. */
const LOG_LINES = 30;

/** Builds and tags the image. @throws Error with the tail of the build log */
export async function buildImage(operation: Operation, inputs: ImageInputs, context: BuildContext): Promise<void> {
  const { docker } = operation.connection;
  const log: string[] = [];
  try {
    const options = requestBody(
      {},
      buildOptions(inputs.imageName, inputs.build ?? {}, context) as Record<string, string>,
    );
    const stream = await docker.buildImage(archive(context), options);
    await followProgress<BuildMessage>(stream, (message) => {
      const lines = logLines(message);
      log.push(...lines);
      const last = lines.at(-1);
      if (last !== undefined) operation.log("status", last);
    });
  } catch (error) {
    const tail = log.length === 0 ? "" : `; the tail of the build log:\n${log.slice(-LOG_LINES).join("\n")}`;
    throw new Error(
      `cannot build image ${inputs.imageName} on ${operation.host} from ${context.directory}: ${engineMessage(error)}${tail}`,
    );
  }
}

/** Converts build inputs to the engine's parameters. */
export function buildOptions(imageName: string, build: BuildInputs, context: BuildContext): ImageBuildOptions {
  return {
    t: imageName,
    dockerfile: context.dockerfile,
    // The classic builder is version 1 of the API's builders, BuildKit version 2.
    version: build.builderVersion === "BuilderV1" ? "1" : "2",
    rm: true,
    ...(build.args === undefined ? {} : { buildargs: build.args }),
    ...(build.cacheFrom?.images === undefined ? {} : { cachefrom: JSON.stringify(build.cacheFrom.images) }),
    ...(build.addHosts === undefined ? {} : { extrahosts: build.addHosts.join() }),
    ...(build.network === undefined ? {} : { networkmode: build.network }),
    ...(build.platform === undefined ? {} : { platform: build.platform }),
    ...(build.target === undefined ? {} : { target: build.target }),
  };
}
