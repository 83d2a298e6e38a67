import { readFile, writeFile } from "node:fs/promises";
import { isRecord } from "../../stacks/file/edit";
import { isEncrypted, withSetting, writtenSetting } from "../../stacks/file/setting";

/** Timeout of one request to a registry, in milliseconds. */
const answerTimeoutMs = 20_000;

/** An index of platforms or a single image, in Docker's and in the OCI's format. */
const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

/** The parts of an image reference. */
export interface Reference {
  /** URL of the registry's API. */
  registry: string;
  repository: string;
  tag: string;
  /** The reference without a digest. */
  name: string;
}

/**
 * Parses "host/repository:tag[@digest]" as Docker does: the default host is Docker's public registry.
 * @throws Error when there is no tag
 */
export function parseReference(text: string): Reference {
  const [name = ""] = text.split("@");
  const slash = name.indexOf("/");
  const first = slash < 0 ? "" : name.slice(0, slash);
  const hosted = /[.:]/.test(first) || first === "localhost";
  const path = hosted ? name.slice(slash + 1) : name;
  const colon = path.lastIndexOf(":");
  if (colon < 0) throw new Error(`${text} names no tag`);
  const repository = path.slice(0, colon);
  const scheme = /^(localhost|127\.)/.test(first) ? "http" : "https";
  return {
    registry: hosted ? `${scheme}://${first}` : "https://registry-1.docker.io",
    repository: hosted || repository.includes("/") ? repository : `library/${repository}`,
    tag: path.slice(colon + 1),
    name,
  };
}

/** The parts of `Bearer realm="…",service="…"`. */
function challenge(header: string): Record<string, string> {
  return Object.fromEntries([...header.matchAll(/(\w+)="([^"]*)"/g)].map(([, key = "", value = ""]) => [key, value]));
}

/** Requests an anonymous pull token from the server that the registry's challenge names. */
async function tokenFrom(header: string, repository: string): Promise<string> {
  const { realm = "", service = "" } = challenge(header);
  const url = new URL(realm);
  url.searchParams.set("service", service);
  url.searchParams.set("scope", `repository:${repository}:pull`);
  const answer = await fetch(url, { signal: AbortSignal.timeout(answerTimeoutMs) });
  if (!answer.ok) throw new Error(`${url.host} issued no token: status ${answer.status}`);
  const { token, access_token } = (await answer.json()) as { token?: string; access_token?: string };
  return token ?? access_token ?? "";
}

/**
 * The reference with the digest that its tag has now: `name:tag@sha256:…`.
 * @throws Error that names the reference and the registry's response
 */
export async function pinned(text: string): Promise<string> {
  const { registry, repository, tag, name } = parseReference(text);
  const url = `${registry}/v2/${repository}/manifests/${tag}`;
  const ask = (headers: Record<string, string>) =>
    fetch(url, {
      method: "HEAD",
      headers: { accept: manifestTypes, ...headers },
      signal: AbortSignal.timeout(answerTimeoutMs),
    });
  try {
    let answer = await ask({});
    const asked = answer.headers.get("www-authenticate");
    if (answer.status === 401 && asked)
      answer = await ask({ authorization: `Bearer ${await tokenFrom(asked, repository)}` });
    if (!answer.ok) throw new Error(`${url} returned HTTP ${answer.status}`);
    const digest = answer.headers.get("docker-content-digest") ?? "";
    if (!/^sha256:[0-9a-f]{64}$/.test(digest)) throw new Error(`${url} names no digest`);
    return `${name}@${digest}`;
  } catch (error) {
    const cause = (error as { cause?: Error }).cause?.message;
    throw new Error(`${name} cannot be pinned: ${(error as Error).message}${cause ? ` (${cause})` : ""}`);
  }
}

/**
 * Adds the current digest to every reference under `drover:images` in an environment file.
 * @throws Error that lists every reference that could not be pinned; the file is then unchanged
 */
export async function pinImages(stack: string, file: string): Promise<void> {
  const text = await readFile(file, "utf8");
  const images = writtenSetting(text, ["images"]);
  if (!isRecord(images) || isEncrypted(images))
    throw new Error(`cannot pin images: drover:images in ${file} must be an unencrypted mapping`);
  const references = Object.entries(images).filter(([, reference]) => !isEncrypted(reference));
  const problems: string[] = [];
  const withDigests = await Promise.all(
    references.map(([, reference]) =>
      pinned(String(reference)).catch(({ message }: Error) => void problems.push(message)),
    ),
  );
  if ((await readFile(file, "utf8")) !== text) problems.push("the file was edited meanwhile; run the command again");
  if (problems.length > 0) throw new Error(`${problems.sort().join("\n")}\n${file} was not changed.`);
  // Backwards, because an anchor can change only after its aliases.
  const edited = references.reduceRight(
    (later, [name], index) => withSetting(stack, later, ["images", name], withDigests[index]),
    text,
  );
  await writeFile(file, edited);
}
