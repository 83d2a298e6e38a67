import type Docker from "dockerode";
import { DockerHost } from "../docker/docker-host";
import { engineMessage, unlessMissing } from "../docker/engine-errors";
import { registryServer, repository, tagOf } from "../docker/image-name";
import { followProgress } from "../docker/progress";

/** Time between two lines of progress. */
const progressPauseMs = 2_000;

/** What the engine tells of a push: a layer's bytes, and in the end the digest of all. */
interface Message {
  error?: string;
  id?: string;
  progressDetail?: { current?: number; total?: number };
  aux?: { Digest?: string };
}

export interface Target {
  /** `host:port` of the registry. */
  registry: string;
  username: string;
  password: string;
}

/**
 * The name that an image of this computer has in a registry of our own: its name without the registry that it is from.
 * @throws Error when there is no such image, or it has no name
 */
async function nameOf(docker: Docker, image: string): Promise<string> {
  const found = await unlessMissing(docker.getImage(image).inspect());
  if (!found) throw new Error(`there is neither a folder nor an image ${image} on this computer`);
  const names = found.RepoTags ?? [];
  const name = names.find((one) => one === `${repository(image)}:${tagOf(image)}`) ?? names[0];
  if (!name) throw new Error(`the image ${image} has no name: \`docker tag ${image} <name>\` gives it one`);
  return name.replace(`${registryServer(name)}/`, "");
}

/** Follows a push to its end and gives the digest. */
async function pushed(stream: NodeJS.ReadableStream, tell: (line: string) => void): Promise<string> {
  const layers = new Map<string, { current: number; total: number }>();
  let told = Date.now();
  let digest = "";
  await followProgress<Message>(stream, ({ id, progressDetail: { current, total } = {}, aux }) => {
    digest = aux?.Digest ?? digest;
    if (!id || !current || !total) return;
    // Compressed layers end smaller than they began.
    layers.set(id, { current: Math.min(current, total), total });
    if (Date.now() - told < progressPauseMs) return;
    told = Date.now();
    const megabytes = (key: "current" | "total") =>
      ([...layers.values()].reduce((sum, layer) => sum + layer[key], 0) / 1e6).toFixed(0);
    tell(`${megabytes("current")} of ${megabytes("total")} MB`);
  });
  return digest;
}

/**
 * Pushes an image of this computer's Docker. The login goes to the engine with the request, and into no file.
 * @returns name and digest, `web@sha256:…`
 */
export async function pushImage(
  image: string,
  { registry, username, password }: Target,
  tell: (line: string) => void,
): Promise<string> {
  const host = new DockerHost(undefined);
  try {
    return await host.use("short", new AbortController().signal, async ({ docker }) => {
      const name = await nameOf(docker, image);
      const [repo, tag] = [`${registry}/${repository(name)}`, tagOf(name)];
      await docker.getImage(image).tag({ repo, tag });
      try {
        const authconfig = { username, password, serveraddress: registry };
        const digest = await pushed(await docker.getImage(repo).push({ tag, authconfig }), tell);
        return `${repository(name)}@${digest}`;
      } finally {
        await docker.getImage(`${repo}:${tag}`).remove();
      }
    });
  } catch (error) {
    throw new Error(`${image} was not pushed: ${engineMessage(error)}`);
  } finally {
    host.close();
  }
}
