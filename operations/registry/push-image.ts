import type Docker from "dockerode";
import { DockerHost } from "../docker/docker-host";
import { engineMessage, unlessMissing } from "../docker/engine-errors";
import { registryServer, repository, tagOf } from "../docker/image-name";
import { followProgress } from "../docker/progress";

const progressPauseMs = 2_000;

/** A message of Docker's push stream. */
interface Message {
  error?: string;
  id?: string;
  status?: string;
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
 * A local image's name without its registry.
 * @throws Error if the image does not exist or has no name
 */
async function nameOf(docker: Docker, image: string): Promise<string> {
  const found = await unlessMissing(docker.getImage(image).inspect());
  if (!found) throw new Error(`there is neither a folder nor an image ${image} on this host`);
  const names = found.RepoTags ?? [];
  const name = names.find((one) => one === `${repository(image)}:${tagOf(image)}`) ?? names[0];
  if (!name) throw new Error(`the image ${image} has no name. Run: docker tag ${image} <name>`);
  return name.replace(`${registryServer(name)}/`, "");
}

/** Reads a push stream to its end. @returns the image's digest */
export async function awaitDigest(stream: NodeJS.ReadableStream, progress: (line: string) => void): Promise<string> {
  const layers = new Map<string, { current: number; total: number }>();
  let reportedAt = Date.now();
  let digest = "";
  await followProgress<Message>(stream, ({ id, status = "", progressDetail: { current, total } = {}, aux }) => {
    // The containerd image store reports the digest only in a status line.
    digest = aux?.Digest ?? /digest: (sha256:[0-9a-f]{64})/.exec(status)?.[1] ?? digest;
    if (!id || !current || !total) return;
    // Compression makes the byte counts inconsistent.
    layers.set(id, { current: Math.min(current, total), total });
    if (Date.now() - reportedAt < progressPauseMs) return;
    reportedAt = Date.now();
    const megabytes = (key: "current" | "total") =>
      ([...layers.values()].reduce((sum, layer) => sum + layer[key], 0) / 1e6).toFixed(0);
    progress(`${megabytes("current")} of ${megabytes("total")} MB`);
  });
  if (digest === "") throw new Error("Docker did not report the image's digest");
  return digest;
}

/**
 * Pushes a local image. The credentials go to Docker with the request, and are not stored.
 * @returns the name and digest, `web@sha256:…`
 */
export async function pushImage(
  image: string,
  { registry, username, password }: Target,
  progress: (line: string) => void,
): Promise<string> {
  const host = new DockerHost(undefined);
  try {
    return await host.use("short", new AbortController().signal, async ({ docker }) => {
      const name = await nameOf(docker, image);
      const [repo, tag] = [`${registry}/${repository(name)}`, tagOf(name)];
      await docker.getImage(image).tag({ repo, tag });
      try {
        const authconfig = { username, password, serveraddress: registry };
        const digest = await awaitDigest(await docker.getImage(repo).push({ tag, authconfig }), progress);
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
