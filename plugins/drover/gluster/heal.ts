import { poll, retry } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { parseBricksWithoutPort, parseHeal, type VolumeInfo } from "../../../operations/gluster/parse";
import type { GlusterServer } from "../../../operations/gluster/server";
import type { Progress } from "../../../operations/progress";

const pollMs = 500;

/** How long glusterd may take to start a brick on its own, which it does when it reconnects to its peers. */
const brickStartMs = 4_000;

/** The extended attribute that marks a folder as a volume's brick. */
const volumeIdAttribute = "trusted.glusterfs.volume-id";

/** Whether the folder is a brick of the volume. @throws Error when it contains other files */
async function isBrick(server: GlusterServer, folder: string, id: string): Promise<boolean> {
  const attribute = (await server.root(`getfattr -n ${volumeIdAttribute} -e hex ${folder} 2>/dev/null || true`)).match(
    /0x(\w+)/,
  );
  if (attribute?.[1] === id.replace(/-/g, "")) return true;
  const files = await server.root(`find ${folder} -mindepth 1 -maxdepth 1 ! -name .glusterfs 2>/dev/null | head -n 1`);
  if (files.trim() === "") return false;
  throw new Error(
    `${folder} on ${server.hostname} is not a brick of the volume, but contains files: move or delete them`,
  );
}

/**
 * Turns empty folders into the bricks that were lost with their disks. A change to the volume's root first makes the other
 * bricks mark the missing brick as stale. Only then may it start, so that it is a heal target and never a heal source.
 */
export async function replaceLostBricks(
  anchor: GlusterServer,
  servers: readonly GlusterServer[],
  name: string,
  brickFolder: string,
  info: VolumeInfo,
  progress: Progress,
): Promise<void> {
  const isIntact = await Promise.all(servers.map((server) => isBrick(server, brickFolder, info.id)));
  const lost = servers.filter((_, i) => !isIntact[i]);
  if (lost.length === 0) return;
  if (lost.length * 2 >= servers.length) {
    throw new Error(
      `cannot heal ${name}: too many bricks are lost (${lost.map(({ hostname }) => hostname).join(", ")}). Restore a backup into a new cluster with \`drover restore\``,
    );
  }
  progress(`recreating the brick of ${name} on ${lost.map(({ hostname }) => hostname).join(", ")}`);
  const probe = `"$mount"/.drover-replaced-brick`;
  const markStale = () =>
    anchor.onVolume(
      name,
      `mkdir -p ${probe}
rmdir ${probe}
setfattr -n trusted.drover-replaced-brick -v 1 "$mount"
setfattr -x trusted.drover-replaced-brick "$mount"`,
    );
  // After glusterd has restarted, a new mount finds the bricks only once they have registered their ports again.
  await retry(markStale, {
    timeoutMs: machineTimeout(60_000),
    intervalMs: 1000,
    retryIf: ({ message }) => /not connected/.test(message),
  });
  for (const server of lost) {
    await server.root(`mkdir -p ${brickFolder}/.glusterfs
setfattr -n ${volumeIdAttribute} -v 0x${info.id.replace(/-/g, "")} ${brickFolder}`);
  }
}

/**
 * When a brick is started twice at once, it runs, but glusterd 10.3 forgets its port when the second start fails.
 * Clients then cannot find it, and it cannot be restarted until it is killed.
 */
async function startBricks(anchor: GlusterServer, servers: readonly GlusterServer[], name: string): Promise<void> {
  const lost = parseBricksWithoutPort(await anchor.gluster("volume", "status", name, "--xml"));
  for (const server of servers.filter(({ address }) => lost.includes(address))) {
    await server.root(`pkill -KILL -x -F /run/gluster/vols/${name}/*.pid glusterfsd 2>/dev/null || true`);
  }
  await anchor.gluster("volume", "start", name, "force");
}

/**
 * Starts the volume and any stopped bricks, and waits until all bricks are in sync.
 * @throws Error on a timeout or a split brain
 */
export async function startAndHeal(
  anchor: GlusterServer,
  servers: readonly GlusterServer[],
  name: string,
  info: VolumeInfo,
  deadline: number,
  progress: Progress,
): Promise<void> {
  if (!info.started) await anchor.gluster("volume", "start", name);
  if (info.bricks.length === 1) return;
  let startedMs = Date.now();
  let starts = 1;
  let state = "";
  const isHealed = async () => {
    const bricks = parseHeal(await anchor.gluster("volume", "heal", name, "info", "summary"));
    const down = bricks.filter(({ connected }) => !connected).map(({ brick }) => brick);
    const pending = Math.max(0, ...bricks.map((brick) => brick.pending));
    if (down.length === 0 && pending === 0 && bricks.length === info.bricks.length) return true;
    if (bricks.some(({ splitBrain }) => splitBrain > 0)) {
      throw new Error(
        `${name} has files in split brain. On ${anchor.hostname}, list them with \`sudo gluster volume heal ${name} info split-brain\`, and resolve each with \`… heal ${name} split-brain latest-mtime <file>\``,
      );
    }
    state = down.length > 0 ? `bricks are down: ${down.join(", ")}` : `${pending} entries are not healed`;
    if (down.length > 0) {
      progress(`starting bricks: ${down.join(", ")}`);
      // Back off, or a slow brick would be killed repeatedly.
      if (Date.now() - startedMs > starts * brickStartMs) {
        await startBricks(anchor, servers, name);
        startedMs = Date.now();
        starts++;
      }
    } else {
      progress(`healing: ${pending} entries remaining`);
      // Each crawl descends one directory level. The command fails while a self-heal daemon restarts.
      await anchor.gluster("volume", "heal", name).catch(() => {});
    }
    return false;
  };
  if (await poll(isHealed, { timeoutMs: deadline - Date.now(), intervalMs: pollMs })) return;
  throw new Error(`${name} is not healthy: ${state}. Run \`sudo gluster volume status ${name}\` on ${anchor.hostname}`);
}
