/** Data that the user can leave out of a backup. */
export const skipForms = "volume:<name>, block-volumes, persistent:/<app> or persistent-volumes";

export function isSkipName(text: string): boolean {
  return /^(block-volumes|persistent-volumes|volume:\S+|persistent:\/\S+)$/.test(text);
}

/** A typo would go unnoticed, so every name must exist. */
function skipped(skip: readonly string[], prefix: string, existing: readonly string[], what: string): string[] {
  const names = skip.flatMap((text) => (text.startsWith(prefix) ? text.slice(prefix.length).toLowerCase() : []));
  const unknown = names.find((name) => !existing.includes(name));
  if (unknown) throw new Error(`cannot skip ${prefix}${unknown}: ${what} are ${existing.join(", ") || "none"}`);
  return names;
}

/** The names of the block volumes to skip. @throws Error when one does not exist */
export function skippedVolumes(skip: readonly string[], existing: readonly string[]): string[] {
  return skipped(skip, "volume:", existing, "the block volumes");
}

/** The ids of the apps whose persistent volumes to skip. @throws Error when one has none */
export function skippedApps(skip: readonly string[], existing: readonly string[]): readonly string[] {
  const named = skipped(skip, "persistent:", existing, "the apps with persistent volumes");
  return skip.includes("persistent-volumes") ? existing : named;
}
