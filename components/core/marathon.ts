import { edgePort, marathonPort } from "@drover/lib/ports";
import type { PlannedCore } from "../../stacks/environment";
import { volumeUsersFlag } from "../confinement";
import type { CoreContext } from "./core-service";
import { httpHealth } from "./health";
import { publicUrl, zooKeeperUrl } from "./ports";
import { keyFile, secretsKeySetting } from "./secrets-key";
import type { ServiceSpec } from "./service-spec";

/** The share of the container's memory for the Java heap, if upstream's image is used. */
const heapShare = 0.6;

/** Marathon, with one instance on each core machine. Followers forward requests to the leader. */
export function marathon(
  machine: PlannedCore,
  { environment, secretsKeys: { marathon: key } }: CoreContext,
): ServiceSpec {
  const { core, limits, images, sessionTimeoutSeconds } = environment;
  // Its own machine's first: another one may be down.
  const edgeUrls = [machine, ...core.filter(({ id }) => id !== machine.id)].map(
    ({ address }) => `http://${address}:${edgePort}`,
  );
  const memoryMb = limits.marathon?.memoryMb ?? 1024;
  return {
    name: "marathon",
    image: "marathon",
    memoryMb,
    cpus: 1,
    env: {
      MARATHON_MASTER: zooKeeperUrl(core, "mesos"),
      MARATHON_ZK: zooKeeperUrl(core, "marathon"),
      ...(sessionTimeoutSeconds && {
        MARATHON_ZK_SESSION_TIMEOUT: String(sessionTimeoutSeconds * 1000),
        MARATHON_ZK_TIMEOUT: String(sessionTimeoutSeconds * 1000),
      }),
      MARATHON_HOSTNAME: machine.address,
      MARATHON_HTTP_ADDRESS: machine.address,
      MARATHON_HTTP_PORT: String(marathonPort),
      MARATHON_WEBUI_URL: publicUrl(environment, "marathon"),
      // An earlier release's Marathon would reject the variable, and its route controller reports no routes.
      ...(!images.marathon && !images.edge && { MARATHON_EDGE_URLS: edgeUrls.join(",") }),
      MARATHON_MESOS_USER: "root",
      MARATHON_ENABLE_FEATURES: `task_killing,external_volumes${key ? ",secrets" : ""}`,
      ...(key && { MARATHON_SECRETS_KEY: secretsKeySetting }),
      ...(environment.internalAuth && {
        MARATHON_CONFINE_TASKS: "true",
        MARATHON_UNCONFINED: environment.unconfined.apps.join(","),
        MARATHON_VOLUME_USERS: volumeUsersFlag(environment.volumeUsers),
      }),
      // With upstream's 5 s, an app that is posted right after another would wait for offers.
      MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "250",
      LIBPROCESS_IP: machine.address,
      JAVA_OPTS: `-Xmx${Math.floor(memoryMb * heapShare)}m`,
    },
    ...(key && { files: [keyFile(key)] }),
    health: httpHealth(machine.address, marathonPort, "/ping"),
  };
}
