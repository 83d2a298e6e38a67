import { suggest } from "../schema/suggestion";
import { container } from "./container";
import { image } from "./image";
import { network } from "./network";
import type { ResourceType } from "./resource";
import { volume } from "./volume";

const TYPES = new Map<string, ResourceType>(
  Object.entries({
    "docker:index/container:Container": container,
    "docker:index/image:Image": image,
    "docker:index/network:Network": network,
    "docker:index/volume:Volume": volume,
  }) as [string, ResourceType][],
);

/** Looks up a token such as `docker:index/container:Container`. @throws Error for an unsupported type */
export function resourceType(token: string): ResourceType {
  const type = TYPES.get(token);
  if (type !== undefined) return type;
  const known = [...TYPES.keys()];
  throw new Error(
    `resource type ${token} is not supported by Drover's fallback Docker plugin, which has ${known.join(", ")}${suggest(token, known)}`,
  );
}
