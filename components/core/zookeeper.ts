import type { PlannedCore } from "../../stacks/environment";
import type { CoreContext } from "./core-service";
import { zooKeeperHealth } from "./health";
import { dataFolder } from "./ports";
import type { ServiceSpec } from "./service-spec";

/** The share of the container's memory for the Java heap. Threads and buffers use the rest. */
const heapShare = 0.5;

/**
 * ZooKeeper, with one member on each core machine. It purges old snapshots and transaction logs itself. The admin
 * server is off, because it would take Marathon's port.
 */
export function zooKeeper(machine: PlannedCore, { environment }: CoreContext): ServiceSpec {
  const { core, limits } = environment;
  const memoryMb = limits.zookeeper?.memoryMb ?? 2048;
  const heapMb = Math.floor(memoryMb * heapShare);
  return {
    name: "zookeeper",
    image: "zookeeper",
    memoryMb,
    cpus: 1,
    // Every other service reconnects during an election. If that delays it, slaves lose their volume leases.
    // This is 16 times the default weight on cgroup v1, and about 6 times on v2.
    cpuShares: 16_384,
    env: {
      ZOO_MY_ID: String(machine.id),
      ZOO_SERVERS: core.map(({ id, address }) => `server.${id}=${address}:2888:3888;2181`).join(" "),
      ZOO_TICK_TIME: "250",
      ZOO_INIT_LIMIT: "80",
      ZOO_SYNC_LIMIT: "20",
      ZOO_CFG_EXTRA: "maxSessionTimeout=40000",
      ZOO_AUTOPURGE_PURGEINTERVAL: "1",
      ZOO_AUTOPURGE_SNAPRETAINCOUNT: "3",
      ZOO_MAX_CLIENT_CNXNS: "500",
      ZOO_ADMINSERVER_ENABLED: "false",
      ZOO_4LW_COMMANDS_WHITELIST: "ruok,srvr,mntr,stat",
      // The young generation is always filled, so it starts small. It grows with the heap.
      JVMFLAGS: `-Xms16m -XX:NewSize=2m -Xmx${heapMb}m -XX:+UseSerialGC -XX:TieredStopAtLevel=1`,
    },
    user: "zookeeper",
    writable: ["/conf"],
    folders: {
      [`${dataFolder}/zookeeper/data`]: "/data",
      [`${dataFolder}/zookeeper/log`]: "/datalog",
      "/disk/ssd/log/zookeeper": "/logs",
    },
    health: zooKeeperHealth(machine.address),
  };
}
