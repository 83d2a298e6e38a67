import type { ImageBuildOptions } from "dockerode";
import { BinaryReader } from "google-protobuf";
import { requestBody } from "../../../operations/docker/docker-host";
import { engineMessage } from "../../../operations/docker/engine-errors";
import { followProgress } from "../../../operations/docker/progress";
import type { Operation } from "../resources/resource";
import type { BuildInputs, ImageInputs } from "../schema/image";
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

/** One message of the engine's build stream. */
export interface BuildMessage {
  stream?: string;
  error?: string;
  id?: string;
  /** BuildKit's trace as base64, or the id of the built image. */
  aux?: string | { ID?: string };
}

/** The lines that a message adds to the build's log. */
function logLines(message: BuildMessage): string[] {
  if (message.id === "moby.buildkit.trace" && typeof message.aux === "string") {
    return traceTexts(Buffer.from(message.aux, "base64")).flatMap(nonEmptyLines);
  }
  return nonEmptyLines(message.stream ?? "");
}

function nonEmptyLines(text: string): string[] {
  return text.split(/\r?\n/).filter((line) => line.trim() !== "");
}

// BuildKit's StatusResponse: field 1 has the steps (3: name, 5: start time, 6: end time), and field 3 the output (4: bytes).
const STEP = 1;
const STEP_NAME = 3;
const STEP_ENDED = 6;
const OUTPUT = 3;
const OUTPUT_BYTES = 4;

/** The names of started steps, and their output. */
function traceTexts(trace: Uint8Array): string[] {
  const texts: string[] = [];
  const reader = new BinaryReader(trace);
  while (reader.nextField() && !reader.isEndGroup()) {
    const field = reader.getFieldNumber();
    if (field === STEP) {
      const step = fields(reader.readBytes() as Uint8Array);
      const name = step.get(STEP_NAME);
      if (name !== undefined && !step.has(STEP_ENDED)) texts.push(name);
    } else if (field === OUTPUT) {
      texts.push(fields(reader.readBytes() as Uint8Array).get(OUTPUT_BYTES) ?? "");
    } else {
      reader.skipField();
    }
  }
  return texts;
}

/** The length-delimited fields of a message as text; other fields do not matter here. */
function fields(message: Uint8Array): Map<number, string> {
  const found = new Map<number, string>();
  const reader = new BinaryReader(message);
  while (reader.nextField() && !reader.isEndGroup()) {
    if (reader.getWireType() === 2)
      found.set(reader.getFieldNumber(), Buffer.from(reader.readBytes() as Uint8Array).toString());
    else reader.skipField();
  }
  return found;
}
