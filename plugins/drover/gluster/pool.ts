import { poll } from "@drover/lib/poll";
import type { Peer } from "../../../operations/gluster/parse";
import type { GlusterServer } from "../../../operations/gluster/server";
import type { Progress } from "../../../operations/progress";

/** One server's view of the pool, including itself. */
export interface View {
  address: string;
  peers: readonly Peer[];
}

/** The steps that join servers into one trusted pool. */
export interface PoolPlan {
  /** The authoritative server: the one with the most peers. */
  anchor: string;
  /** Servers that are not yet its peers. */
  probe: string[];
  /** Servers that the pool knows under another UUID, because they lost their state. */
  restore: { address: string; uuid: string }[];
}

export function planPool(views: readonly View[]): PoolPlan {
  const anchor = views.reduce((best, view) => (view.peers.length > best.peers.length ? view : best));
  const plan: PoolPlan = { anchor: anchor.address, probe: [], restore: [] };
  for (const view of views) {
    if (view === anchor) continue;
    const own = view.peers.find(({ address }) => address === view.address);
    const known = anchor.peers.find(({ address }) => address === view.address);
    if (!known) plan.probe.push(view.address);
    else if (known.uuid !== own?.uuid) plan.restore.push({ address: view.address, uuid: known.uuid });
  }
  return plan;
}

/** The missing connections between servers. Each server validates commands against its own view, so all are needed. */
export function missingLinks(views: readonly View[]): string[] {
  return views.flatMap(({ address, peers }) => {
    const all = new Set([...views, ...peers].map((each) => each.address));
    for (const peer of peers) if (peer.connected) all.delete(peer.address);
    return [...all].map((other) => `${address} to ${other}`);
  });
}

const stateFolder = "/var/lib/glusterd";

/** Restores a server's UUID and peers. It receives the volumes from its peers when it reconnects. */
async function restore(server: GlusterServer, uuid: string, anchor: GlusterServer, pool: readonly Peer[]) {
  const version = await anchor.root(`sed -n 's/^operating-version=//p' ${stateFolder}/glusterd.info`);
  const peers = pool
    .filter((peer) => peer.uuid !== uuid)
    .map((peer) => `printf 'uuid=%s\\nstate=3\\nhostname1=%s\\n' ${peer.uuid} ${peer.address} > peers/${peer.uuid}`);
  await server.root(`systemctl stop glusterd
cd ${stateFolder}
rm -rf peers vols
mkdir -p peers
printf 'UUID=%s\\noperating-version=%s\\n' ${uuid} ${version.trim()} > glusterd.info
${peers.join("\n")}
systemctl start glusterd`);
}

/**
 * glusterd records a probing peer under its reverse DNS name, and loses that peer if the name does not resolve at
 * start-up. That happens after a power cut, because the DNS servers run on the same machines. So /etc/hosts maps each
 * address to itself, and peers that were recorded by name are rewritten to their address.
 */
function identifyPeersByAddress(server: GlusterServer, all: readonly GlusterServer[]): Promise<string> {
  const others = all.filter((each) => each !== server).map(({ address }) => address);
  return server.root(`for address in ${others.join(" ")}; do
  grep -qx "$address $address" /etc/hosts || echo "$address $address" >>/etc/hosts
done
for peer in $(grep -ls '^hostname1=.*[a-z]' ${stateFolder}/peers/*); do
  address=$(getent ahostsv4 "$(sed -n 's/^hostname1=//p' "$peer")" | sed -n '1s/ .*//p')
  [ -n "$address" ] || continue
  systemctl stop glusterd
  sed -i "s/^hostname1=.*/hostname1=$address/; /^hostname[2-9]/d" "$peer"
  systemctl start glusterd
done`);
}

/**
 * Gives a server that all others reject their volume definitions, without which it starts no brick. This happens in an upgrade:
 * GlusterFS 11 drops the option `nfs.disable`, which changes the checksum that peers compare. Bricks are not touched.
 */
async function repairRejected(servers: readonly GlusterServer[], deadline: number, progress: Progress): Promise<void> {
  const rejected: GlusterServer[] = [];
  for (const server of servers) {
    await server.pool(deadline);
    const rejections = (await server.gluster("peer", "status")).match(/^State: Peer Rejected/gm)?.length;
    if (rejections === servers.length - 1) rejected.push(server);
  }
  const source = servers.find((server) => !rejected.includes(server));
  if (!source) return;
  const pool = await source.pool(deadline);
  for (const server of rejected) {
    const uuid = pool.find(({ address }) => address === server.address)?.uuid;
    if (!uuid) continue;
    progress(`copying the volume definitions to ${server.hostname}, which its peers reject`);
    await restore(server, uuid, source, pool);
  }
}

const pollMs = 300;

/**
 * Joins the servers into one fully connected trusted pool. A recreated server without state gets its old UUID back.
 * @param deadline in milliseconds since the epoch
 * @returns the server to send commands to
 */
export async function formPool(
  servers: readonly GlusterServer[],
  deadline: number,
  progress: Progress,
): Promise<GlusterServer> {
  for (const server of servers) await identifyPeersByAddress(server, servers);
  await repairRejected(servers, deadline, progress);
  const views = () =>
    Promise.all(servers.map(async (server) => ({ address: server.address, peers: await server.pool(deadline) })));
  const plan = planPool(await views());
  const at = (address: string) => {
    const server = servers.find((candidate) => candidate.address === address);
    if (!server) throw new Error(`there is no GlusterFS server at ${address}`);
    return server;
  };
  const anchor = at(plan.anchor);
  for (const address of plan.probe) {
    progress(`adding ${at(address).hostname} to the pool from ${anchor.hostname}`);
    await anchor.gluster("peer", "probe", address);
  }
  const pool = await anchor.pool(deadline);
  for (const { address, uuid } of plan.restore) {
    progress(`restoring the pool membership of ${at(address).hostname}, which was recreated`);
    await restore(at(address), uuid, anchor, pool);
  }
  let missing = "";
  const isConnected = async () => {
    missing = missingLinks(await views()).join(", ");
    if (missing) progress(`waiting for GlusterFS servers to connect: ${missing}`);
    return !missing;
  };
  if (await poll(isConnected, { timeoutMs: deadline - Date.now(), intervalMs: pollMs })) return anchor;
  throw new Error(`GlusterFS servers are not connected: ${missing}`);
}
