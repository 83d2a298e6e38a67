import { sharedVolume } from "@drover/lib/shared-volume";
import type { Reserve } from "../../plugins/drover/gluster/reserve";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { sharedReplicas } from "../../stacks/zones";
import { users } from "../confinement";
import { dataFolder } from "../core/ports";

/** Each server's brick. GlusterFS needs a folder below the data disk's mount point. */
export const brickFolder = `${dataFolder}/bricks/gv0`;

/** The number of replicas: three, or one on a single core machine. */
export function replicasOn(core: readonly PlannedCore[]): number {
  return Math.min(core.length, sharedReplicas);
}

/** The shared volume's name if it is replicated, and so may need healing. */
export function replicatedVolume({ sharedVolume: { enabled }, core }: Environment): string | undefined {
  return enabled && replicasOn(core) > 1 ? sharedVolume.name : undefined;
}

/** Common names of the certificates that may read and write. */
export const storageNames = { server: "drover-storage-server", client: "drover-storage-client" } as const;

/** The volume's GlusterFS options. */
export function volumeOptions({ subnet, core, sharedVolume }: Environment): Record<string, string> {
  return {
    // The whole subnet, so that adding a slave does not change the volume.
    "auth.allow": subnet.cidr,
    // How long writes block when a server stops responding. The default, 42 s, exceeds Mesos's timeouts; below 10 s, a
    // busy machine counts as dead.
    "network.ping-timeout": "10",
    "performance.client-io-threads": "off",
    ...(replicasOn(core) > 1 && {
      // Clients write only while they reach a majority of the replicas.
      "cluster.quorum-type": "auto",
      // A server stops its bricks when it loses the majority of the pool.
      "cluster.server-quorum-type": "server",
      "cluster.self-heal-daemon": "on",
      // Seconds between heals. With the default, 600, a write that misses a running brick lacks a replica for that long.
      "cluster.heal-timeout": "10",
    }),
    ...(sharedVolume.tls && {
      "client.ssl": "on",
      "server.ssl": "on",
      "auth.ssl-allow": Object.values(storageNames).join(","),
      "ssl.certificate-depth": "1",
    }),
  };
}

/** The space that tasks cannot take from ZooKeeper (by its user) and the Mesos masters' log (by their group). */
export function diskReserve(environment: Environment): Reserve {
  const gb = environment.sharedVolume.reserveGb ?? cloudFacts(environment).diskReserveGb;
  const [uid] = users.zookeeper.split(":");
  const [, gid] = users.nobody.split(":");
  return { ...(gb !== undefined && { gb }), uid: Number(uid), gid: Number(gid) };
}

/** The options of the whole pool. 51% means two of three, or three of five. */
export function poolOptions(core: readonly PlannedCore[]): Record<string, string> {
  return core.length > 1 ? { "cluster.server-quorum-ratio": "51%" } : {};
}

/** Folder quotas in GB; "/" is the whole volume. */
export function folderQuotas({ sizeGb, quotasGb }: Environment["sharedVolume"]): Record<string, number> {
  return { ...quotasGb, ...(sizeGb !== undefined && { "/": sizeGb }) };
}
