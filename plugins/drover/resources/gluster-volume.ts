import type { SshTarget } from "@drover/lib/ssh/connection";
import type { WantedVolume } from "../../../operations/gluster/parse";
import { GlusterServer } from "../../../operations/gluster/server";
import { mayDelete } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import { howToAllow } from "../../../stacks/delete-data";
import { replaceLostBricks, startAndHeal } from "../gluster/heal";
import { formPool } from "../gluster/pool";
import { type Reserve, reserveBlocks, reserveSpace } from "../gluster/reserve";
import { detachOthers, setBricks } from "../gluster/resize";
import { createVolume, healWholeFolders, setOptions, setQuotas } from "../gluster/volume";
import type { Failure, ResourceHandler } from "../server/resource";

export interface GlusterVolumeInputs extends WantedVolume {
  /** All servers of the pool, which knows them by address. */
  servers: SshTarget[];
  /** How many of the first servers hold a brick, which is a full replica. */
  replicas: number;
  /** Changes when a server is replaced, so that its brick is checked and healed. */
  machineIds: string[];
  /** Changes with the number of servers, even when a resize is reverted halfway. Default: 0. */
  resizes?: number;
  /** Options of the whole pool. */
  poolOptions: Record<string, string>;
  /** Space that stays free on the bricks' disks. Default: GlusterFS's own 1%. */
  reserve?: Reserve;
  /** Keep the volume and its files when the resource is deleted. */
  retain: boolean;
  /** The timeout of the whole change, including healing. */
  timeoutSeconds: number;
}

type Known = GlusterVolumeInputs & Record<string, never>;

/** Connects to all servers, runs `work`, and closes. */
async function withServers<T>(inputs: GlusterVolumeInputs, work: (servers: GlusterServer[]) => Promise<T>): Promise<T> {
  const connected = await Promise.allSettled(inputs.servers.map((target) => GlusterServer.connect(target)));
  const servers = connected.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
  try {
    const failed = connected.find((result) => result.status === "rejected");
    if (failed) throw failed.reason;
    return await work(servers);
  } finally {
    for (const server of servers) server.close();
  }
}

/** Brings the pool and the volume to the wanted state. It is safe to repeat after any interruption. */
function converge(inputs: GlusterVolumeInputs, before: Partial<GlusterVolumeInputs>, progress: Progress) {
  const { name, brickFolder, timeoutSeconds, poolOptions, reserve } = inputs;
  const until = Date.now() + timeoutSeconds * 1000;
  return withServers(inputs, async (servers) => {
    const bricks = servers.slice(0, inputs.replicas);
    if (reserve) await Promise.all(bricks.map((server) => reserveBlocks(server, brickFolder, reserve)));
    const anchor = await formPool(servers, until, progress);
    const found = await createVolume(anchor, bricks, inputs);
    const info = await setBricks(anchor, bricks, inputs, found, until, progress);
    await detachOthers(anchor, servers, until);
    await setOptions(anchor, inputs, info, before.options ?? {});
    if (reserve) await reserveSpace(anchor, bricks, inputs, reserve, info);
    for (const [option, value] of Object.entries(poolOptions)) {
      if (info.options[option] !== value) await anchor.gluster("volume", "set", "all", option, value);
    }
    await healWholeFolders(anchor, name, info);
    if (info.started) await replaceLostBricks(anchor, bricks, name, brickFolder, info, progress);
    await startAndHeal(anchor, bricks, name, info, until, progress);
    await setQuotas(anchor, inputs, info, progress);
    return {};
  });
}

/** The volume as a reachable server reports it. `sure` is set when all servers were queried. */
async function readVolume(inputs: GlusterVolumeInputs) {
  const asked = await Promise.allSettled(
    inputs.servers.map(async (target) => {
      const server = await GlusterServer.connect(target);
      try {
        return await server.volume(inputs.name);
      } finally {
        server.close();
      }
    }),
  );
  const found = asked.flatMap((result) => (result.status === "fulfilled" && result.value ? [result.value] : []));
  return { info: found[0], sure: asked.every(({ status }) => status === "fulfilled") };
}

async function removeVolume(inputs: GlusterVolumeInputs, progress: Progress): Promise<void> {
  const { name, brickFolder } = inputs;
  try {
    await withServers(inputs, async (servers) => {
      const [anchor] = servers;
      if (!anchor) return;
      const info = await anchor.volume(name);
      if (info?.started) await anchor.gluster("volume", "stop", name, "force");
      if (info) await anchor.gluster("volume", "delete", name);
      await Promise.all(servers.map((server) => server.root(`rm -rf ${brickFolder}`)));
    });
  } catch (error) {
    // Unreachable machines must not block deleting the cluster. Their disks are deleted with them.
    progress(`${name} could not be deleted, and is removed with its machines: ${(error as Error).message}`);
  }
}

/** Servers with and without TLS cannot communicate, and machines are updated one at a time. */
function changedTls(olds: Partial<GlusterVolumeInputs>, news: GlusterVolumeInputs): Failure[] {
  const [had, has] = [olds, news].map(({ options }) => options?.["server.ssl"] === "on");
  if (olds.options === undefined || had === has) return [];
  const reason = `${news.name} was created ${had ? "with" : "without"} TLS, which cannot be changed: set drover:sharedVolume.tls to ${had}, or restore a backup into a new cluster`;
  return [{ property: "options", reason }];
}

/** A GlusterFS volume on the core machines: trusted pool, bricks, options and quotas. A change includes healing. */
export const glusterVolume: ResourceHandler<GlusterVolumeInputs, Record<string, never>> = {
  check: changedTls,
  // Refresh and delete log in with the key in the state, so it is kept current.
  changed: (olds, news) => wanted(olds) !== wanted(news) || olds.servers[0]?.privateKey !== news.servers[0]?.privateKey,
  create: (news, progress) => converge(news, {}, progress),
  update: (olds, news, progress) => converge(news, olds, progress),
  async read(olds) {
    const { info, sure } = await readVolume(olds);
    if (!info) return sure ? undefined : olds;
    const options = Object.keys(olds.options).map((option) => [option, info.options[option] ?? ""]);
    return { ...olds, options: Object.fromEntries(options) } as Known;
  },
  async remove(olds, progress, operation) {
    if (olds.retain) return;
    if (operation?.kind === "update") {
      // `--replace` deletes a resource after creating it again, and both are the same volume.
      if (operation.environment.sharedVolume.enabled) return;
      const name = `shared-volume:${olds.name}` as const;
      if (!mayDelete(operation, name)) {
        throw new Error(`the shared volume ${olds.name} was kept. ${howToAllow(operation.environment.name, [name])}`);
      }
    }
    await removeVolume(olds, progress);
  },
};

/** The inputs whose change needs work on the servers. Connection details do not. */
function wanted({
  name,
  brickFolder,
  replicas,
  machineIds,
  resizes = 0,
  options,
  poolOptions,
  quotasGb,
  reserve,
  retain,
}: GlusterVolumeInputs) {
  const sorted = (record: Record<string, unknown>) => Object.entries(record).sort(([a], [b]) => a.localeCompare(b));
  return JSON.stringify([
    name,
    brickFolder,
    replicas,
    machineIds,
    resizes,
    sorted(options),
    sorted(poolOptions),
    sorted(quotasGb),
    reserve && [reserve.gb, reserve.uid, reserve.gid],
    retain,
  ]);
}
