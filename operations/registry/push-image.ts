import { DockerHost } from "../docker/docker-host";
import { engineMessage } from "../docker/engine-errors";
import {
  dockerContext,
  dockerInfo,
  hasSecurityOption,
  imagePlatform,
  isDefaultEndpoint,
  isEngineOnHost,
  queryDocker,
} from "../docker/host-engine";
import { registryServer, repository, tagOf } from "../docker/image-name";
import { followProgress } from "../docker/progress";
import { type Target, uploadImage } from "./upload-image";

const progressPauseMs = 2_000;

/** A message of Docker's push stream. */
interface Message {
  error?: string;
  id?: string;
  status?: string;
  progressDetail?: { current?: number; total?: number };
  aux?: { Digest?: string };
}

/**
 * A local image's name without its registry.
 * @throws Error if the image does not exist, has no name, or cannot run on the machines
 */
async function nameOf(image: string): Promise<string> {
  const format = "{{.Os}}/{{.Architecture}} {{range .RepoTags}}{{.}} {{end}}";
  const found = await queryDocker("image", "inspect", "--format", format, "--", image).catch((error: Error) => {
    if (!/no such image|invalid reference/i.test(error.message)) throw error;
    throw new Error(`there is neither a folder nor an image ${image} on this host`);
  });
  const [platform = "", ...names] = found.split(" ");
  // The containerd store may report no platform for an image that lacks the engine's own.
  const isUnknown = platform === "/" && (await dockerInfo()).Architecture !== "x86_64";
  if (platform !== imagePlatform && !isUnknown) {
    throw new Error(
      `it is built for ${platform === "/" ? "another platform" : platform}, and the slaves run ${imagePlatform}. Build or pull it with --platform ${imagePlatform}.`,
    );
  }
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

/** The registry is on the host's loopback interface, which remote, rootless and Docker Desktop engines do not share. */
async function canEnginePush(): Promise<boolean> {
  if (!(await isEngineOnHost()) || hasSecurityOption(await dockerInfo(), "rootless")) return false;
  return isDefaultEndpoint((await dockerContext()).endpoint);
}

/** @returns the digest */
async function pushWithEngine(
  image: string,
  name: string,
  { registry, username, password }: Target,
  progress: (line: string) => void,
): Promise<string> {
  const host = new DockerHost(undefined);
  try {
    return await host.use("short", new AbortController().signal, async ({ docker }) => {
      const [repo, tag] = [`${registry}/${repository(name)}`, tagOf(name)];
      await docker.getImage(image).tag({ repo, tag });
      try {
        const authconfig = { username, password, serveraddress: registry };
        return await awaitDigest(await docker.getImage(repo).push({ tag, authconfig }), progress);
      } finally {
        await docker.getImage(`${repo}:${tag}`).remove();
      }
    });
  } finally {
    host.close();
  }
}

/**
 * Pushes an image of the host's engine. The credentials are not stored.
 * @returns the name and digest, `web@sha256:…`
 */
export async function pushImage(image: string, target: Target, progress: (line: string) => void): Promise<string> {
  try {
    const name = await nameOf(image);
    const push = (await canEnginePush()) ? pushWithEngine : uploadImage;
    return `${repository(name)}@${await push(image, name, target, progress)}`;
  } catch (error) {
    throw new Error(`${image} was not pushed: ${engineMessage(error)}`);
  }
}
