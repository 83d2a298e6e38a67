import { chronosPort } from "@drover/lib/ports";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { volumeUsersFlag } from "../confinement";
import type { CoreContext, ServiceSpec } from "./core-service";
import { httpHealth } from "./health";
import { publicUrl, zooKeeperServers, zooKeeperUrl } from "./ports";
import { keyFile, secretsKeySetting } from "./secrets-key";

/** The share of the container's memory for the Java heap, if upstream's image is used. */
const heapShare = 0.6;

/** Settings that both placements share. */
export function chronosFlags(environment: Environment): string[] {
  const { core } = environment;
  const volumeUsers = volumeUsersFlag(environment.volumeUsers);
  return [
    ...["--master", zooKeeperUrl(core, "mesos")],
    ...["--zk_hosts", zooKeeperServers(core)],
    ...["--webui_url", publicUrl(environment, "chronos")],
    ...(environment.internalAuth ? ["--confine_tasks"] : []),
    ...(environment.unconfined.jobs.length > 0 ? ["--unconfined", environment.unconfined.jobs.join(",")] : []),
    ...(volumeUsers ? ["--volume_users", volumeUsers] : []),
    // A job that is due should not wait for the next round of offers.
    ...["--min_revive_offers_interval", "1000"],
  ];
}

/** Chronos, with one instance on each core machine. Followers forward requests to the leader. */
export function chronos(
  machine: PlannedCore,
  { environment, secretsKeys: { chronos: key } }: CoreContext,
): ServiceSpec {
  const memoryMb = environment.limits.chronos?.memoryMb ?? 1024;
  return {
    name: "chronos",
    image: "chronos",
    memoryMb,
    cpus: 1,
    env: {
      PORT0: String(chronosPort),
      PORT1: String(chronosPort + 1),
      LIBPROCESS_IP: machine.address,
      JVM_OPTS: `-Xmx${Math.floor(memoryMb * heapShare)}m`,
    },
    command: [
      ...["--hostname", machine.address, "--http_address", machine.address],
      ...(key ? ["--secrets_key", secretsKeySetting] : []),
      ...chronosFlags(environment),
    ],
    ...(key && { files: [keyFile(key)] }),
    health: httpHealth(machine.address, chronosPort, "/ping"),
  };
}
