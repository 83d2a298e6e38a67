import type { VolumeInfo, WantedVolume } from "../../../operations/gluster/parse";
import type { GlusterServer } from "../../../operations/gluster/server";
import type { Progress } from "../../../operations/progress";
import { startAndHeal } from "./heal";
import { prepareBrick } from "./volume";

/**
 * Changes the replica count. It heals the volume first; new bricks are filled by a later heal.
 * @param servers the servers that should have a brick
 * @returns the resulting volume
 */
export async function setBricks(
  anchor: GlusterServer,
  servers: readonly GlusterServer[],
  { name, brickFolder }: WantedVolume,
  info: VolumeInfo,
  deadline: number,
  progress: Progress,
): Promise<VolumeInfo> {
  const brickOf = ({ address }: GlusterServer) => `${address}:${brickFolder}`;
  const bricks = servers.map(brickOf);
  const added = servers.filter((server) => !info.bricks.includes(brickOf(server)));
  const removed = info.bricks.filter((brick) => !bricks.includes(brick));
  if (added.length === 0 && removed.length === 0) return info;
  if (added.length > 0 && removed.length > 0) {
    throw new Error(
      `cannot change the bricks of ${name} from ${info.bricks.join(", ")} to ${bricks.join(", ")} in one step. Move the data to another cluster with \`drover backup\` and \`drover restore\``,
    );
  }
  await startAndHeal(anchor, servers, name, info, deadline, progress);
  await Promise.all(added.map((server) => prepareBrick(server, brickFolder)));
  progress(`changing ${name} from ${info.bricks.length} to ${bricks.length} replicas`);
  const [command, changed] = removed.length > 0 ? ["remove-brick", removed] : ["add-brick", added.map(brickOf)];
  await anchor.gluster("volume", command, name, "replica", String(bricks.length), ...changed, "force");
  const now = await anchor.volume(name);
  if (!now) throw new Error(`gluster on ${anchor.hostname} does not list ${name} after changing its bricks`);
  return now;
}

/** Detaches all other servers from the pool. Once deleted, they would count against its quorum. */
export async function detachOthers(anchor: GlusterServer, servers: readonly GlusterServer[], deadline: number) {
  const pool = await anchor.pool(deadline);
  if (pool.length === servers.length) return;
  // Compare UUIDs, because the pool may know a server by name.
  const uuids = await Promise.all(servers.map((server) => server.gluster("system::", "uuid", "get")));
  for (const { uuid, address } of pool) {
    if (!uuids.some((output) => output.includes(uuid))) await anchor.gluster("peer", "detach", address);
  }
}
