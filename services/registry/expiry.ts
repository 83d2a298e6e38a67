import type { RegistryRetention } from "@drover/lib/registry-clean-up";
import type { Repository, Tag, UnusedSince } from "./storage";

export interface ExpiryInputs {
  retention: RegistryRetention;
  /** Digests, and names as `repository:tag`. */
  references: ReadonlySet<string>;
  unusedSince: UnusedSince;
  nowMs: number;
}

export interface Expiry {
  tags: string[];
  /** Indexes come before the manifests that they list. */
  digests: string[];
  /** The new times of what is unused and stays. */
  unusedSince: UnusedSince;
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

/** The digests, and all manifests that they list. */
function withChildren({ manifests }: Repository, digests: readonly string[]): Set<string> {
  const children = new Map(manifests.map(({ digest, children }) => [digest, children]));
  const all = new Set(digests);
  for (const digest of all) for (const child of children.get(digest) ?? []) all.add(child);
  return all;
}

/**
 * Selects what has been unused for the whole retention period. The period starts when a clean-up first finds an image
 * unused, so nothing expires at once after an upgrade, a restore or weeks without a clean-up.
 */
export function expiryOf(repository: Repository, { retention, references, unusedSince, nowMs }: ExpiryInputs): Expiry {
  const { name, tags, manifests } = repository;
  const times: UnusedSince = {};
  const isRecent = (key: string, pushedMs: number) => {
    times[key] = Math.max(unusedSince[key] ?? nowMs, pushedMs);
    return nowMs - times[key] <= retention.days * 86_400_000;
  };
  const digestsOf = (items: readonly { digest: string }[]) => items.map(({ digest }) => digest);

  const protectedOnes = new Set(protectedTags(repository, retention.tags));
  const usedTags = tags.filter(
    (tag) => protectedOnes.has(tag) || references.has(`${name}:${tag.name}`) || references.has(tag.digest),
  );
  const keptTags = tags.filter((tag) => usedTags.includes(tag) || isRecent(`${name}:${tag.name}`, tag.pushedMs));
  const used = withChildren(
    repository,
    digestsOf([...usedTags, ...manifests.filter(({ digest }) => references.has(digest))]),
  );
  const recent = manifests.filter(
    ({ digest, pushedMs }) => used.has(digest) || isRecent(`${name}@${digest}`, pushedMs),
  );
  const kept = withChildren(repository, digestsOf([...keptTags, ...recent]));

  const expiredTags = tags.filter((tag) => !keptTags.includes(tag)).map((tag) => tag.name);
  const expired = manifests
    .filter(({ digest }) => !kept.has(digest))
    .sort((a, b) => b.children.length - a.children.length);
  for (const tag of expiredTags) delete times[`${name}:${tag}`];
  for (const { digest } of expired) delete times[`${name}@${digest}`];
  return { tags: expiredTags, digests: digestsOf(expired), unusedSince: times };
}
