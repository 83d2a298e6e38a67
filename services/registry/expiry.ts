import type { RegistryRetention } from "@drover/lib/registry-clean-up";
import type { LastNeeded, Repository, Tag } from "./storage";

export interface ExpiryInputs {
  retention: RegistryRetention;
  /** Digests, and names as `repository:tag`. */
  references: ReadonlySet<string>;
  lastNeeded: LastNeeded;
  nowMs: number;
}

export interface Expiry {
  tags: string[];
  /** Indexes come before the manifests that they list. */
  digests: string[];
  /** The new times of everything that stays. */
  lastNeeded: LastNeeded;
}

/** `drover up` pushes the images of apps/ under such names, and pushes them again when it needs them. */
const isGenerated = (repository: string, { name }: Tag) =>
  /^drover\/[a-z0-9-]+:[0-9a-f]{12}$/.test(`${repository}:${name}`);

const keptGeneratedTags = 5;

/** The tags that stay even if nothing references them. */
function protectedTags({ name, tags }: Repository, count = Number.POSITIVE_INFINITY): Tag[] {
  const newestFirst = tags.toSorted((a, b) => b.pushedMs - a.pushedMs);
  return [
    ...newestFirst.filter((tag) => isGenerated(name, tag)).slice(0, keptGeneratedTags),
    ...newestFirst.filter((tag) => !isGenerated(name, tag)).slice(0, count),
  ];
}

/**
 * Selects what was not needed during the whole retention period. The period starts when the clean-up first sees an image,
 * so nothing expires right after an upgrade or a restore of the definitions.
 */
export function expiryOf(repository: Repository, { retention, references, lastNeeded, nowMs }: ExpiryInputs): Expiry {
  const times: LastNeeded = {};
  const stays = (key: string, isNeeded: boolean, pushedMs: number) => {
    const neededMs = isNeeded ? nowMs : Math.max(lastNeeded[key] ?? nowMs, pushedMs);
    const isKept = nowMs - neededMs <= retention.days * 86_400_000;
    if (isKept) times[key] = neededMs;
    return isKept;
  };

  const protectedOnes = new Set(protectedTags(repository, retention.tags));
  const keptTags = repository.tags.filter((tag) => {
    const key = `${repository.name}:${tag.name}`;
    return stays(key, protectedOnes.has(tag) || references.has(key) || references.has(tag.digest), tag.pushedMs);
  });

  const manifests = new Map(repository.manifests.map((manifest) => [manifest.digest, manifest]));
  const keyOf = (digest: string) => `${repository.name}@${digest}`;
  // A manifest is needed for as long as its tag or its index is.
  const keep = (digest: string, neededMs: number) => {
    if (!manifests.has(digest)) return;
    times[keyOf(digest)] = Math.max(times[keyOf(digest)] ?? 0, neededMs);
    for (const child of manifests.get(digest)?.children ?? []) keep(child, neededMs);
  };
  const kept = repository.manifests.filter(({ digest, pushedMs }) =>
    stays(keyOf(digest), references.has(digest), pushedMs),
  );
  for (const { digest } of kept) keep(digest, times[keyOf(digest)] ?? nowMs);
  for (const { name, digest } of keptTags) keep(digest, times[`${repository.name}:${name}`] ?? nowMs);

  return {
    tags: repository.tags.filter((tag) => !keptTags.includes(tag)).map(({ name }) => name),
    digests: repository.manifests
      .filter(({ digest }) => times[keyOf(digest)] === undefined)
      .sort((a, b) => b.children.length - a.children.length)
      .map(({ digest }) => digest),
    lastNeeded: times,
  };
}
