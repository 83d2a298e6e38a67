/**
 * Whose an app, job, block volume, snapshot or folder of the shared volume is: its name up to the first slash or
 * underscore. No id of Marathon has an underscore, so no name fits two groups, as `shop-db` would fit `shop`.
 */
export function ownerOf(name: string): string {
  return name.replace(/^\//, "").replace(/[/_].*/s, "");
}

/**
 * Whether an app or job may have a volume: its owner's, or one that is shared with that.
 * @param volumeUsers each `<the volumes' owner>:<another owner who may have them>`
 */
export function mayUse(name: string, volume: string, volumeUsers: readonly string[]): boolean {
  const [user, owner] = [ownerOf(name), ownerOf(volume)];
  return user === owner || volumeUsers.includes(`${owner}:${user}`);
}
