import type { Progress } from "../progress";
import { startAndHeal } from "./heal";
import type { VolumeInfo } from "./parse";
import type { GlusterServer } from "./server";
import { prepareBrick, type WantedVolume } from "./volume";

/**
 * Gives the volume more copies, which healing fills afterwards, or fewer, once all hold the same.
 * @param servers those that are to have a brick
 * @returns the volume as it is then
 */
export async function setBricks(
  anchor: GlusterServer,
  servers: readonly GlusterServer[],
  { name, brickFolder }: WantedVolume,
  info: VolumeInfo,
  until: number,
  progress: Progress,
): Promise<VolumeInfo> {
  const brickOf = ({ address }: GlusterServer) => `${address}:${brickFolder}`;
  const bricks = servers.map(brickOf);
  const coming = servers.filter((server) => !info.bricks.includes(brickOf(server)));
  const going = info.bricks.filter((brick) => !bricks.includes(brick));
  if (coming.length === 0 && going.length === 0) return info;
  if (coming.length > 0 && going.length > 0) {
    throw new Error(
      `${name} has the bricks ${info.bricks.join(", ")}, which cannot become ${bricks.join(", ")} by itself: copy its files to a volume of another cluster (npm run backup, npm run restore)`,
    );
  }
  await startAndHeal(anchor, servers, name, info, until, progress);
  await Promise.all(coming.map((server) => prepareBrick(server, brickFolder)));
  progress(`${name} goes from ${info.bricks.length} to ${bricks.length} copies`);
  const [command, changed] = going.length > 0 ? ["remove-brick", going] : ["add-brick", coming.map(brickOf)];
  await anchor.gluster("volume", command, name, "replica", String(bricks.length), ...changed, "force");
  const now = await anchor.volume(name);
  if (!now) throw new Error(`gluster on ${anchor.hostname} has changed ${name} and does not know it`);
  return now;
}

/** Takes all other servers out of the pool: once their machines are gone they would count against its quorum. */
export async function detachOthers(anchor: GlusterServer, servers: readonly GlusterServer[], until: number) {
  const pool = await anchor.pool(until);
  if (pool.length === servers.length) return;
  // By UUID, since the pool may know a server by a name.
  const uuids = await Promise.all(servers.map((server) => server.gluster("system::", "uuid", "get")));
  for (const { uuid, address } of pool) {
    if (!uuids.some((told) => told.includes(uuid))) await anchor.gluster("peer", "detach", address);
  }
}
