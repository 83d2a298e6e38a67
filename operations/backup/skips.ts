/** `block-volumes`, or `volume:<name>`: data that the user has asked to leave out of a backup. */
export function isSkipName(text: string): boolean {
  return /^(block-volumes|volume:\S+)$/.test(text);
}

/** The names of the volumes to skip. @throws Error when one does not exist, because a typo would go unnoticed */
export function skippedVolumes(skip: readonly string[], existing: readonly string[]): string[] {
  const names = skip.flatMap((text) => /^volume:(.+)$/.exec(text)?.[1]?.toLowerCase() ?? []);
  const unknown = names.find((name) => !existing.includes(name));
  if (unknown) throw new Error(`cannot skip volume:${unknown}: the block volumes are ${existing.join(", ") || "none"}`);
  return names;
}
