/**
 * The owner of an app, job, block volume, snapshot or shared directory: its name up to the first slash or underscore.
 * Marathon ids contain no underscores, so this is unambiguous. With a hyphen, `shop-db` would also belong to `shop`.
 */
export function ownerOf(name: string): string {
  return name.replace(/^\//, "").replace(/[/_].*/s, "");
}

/**
 * Whether an app or job may use a volume: both have the same owner, or the volume is shared with the app's owner.
 * @param volumeUsers entries of the form `<volume owner>:<permitted owner>`
 */
export function mayUse(name: string, volume: string, volumeUsers: readonly string[]): boolean {
  const [user, owner] = [ownerOf(name), ownerOf(volume)];
  return user === owner || volumeUsers.includes(`${owner}:${user}`);
}
