import { chronosPort } from "@drover/lib/ports";
import * as pulumi from "@pulumi/pulumi";
import type { Environment, PlannedCore } from "../../stacks/environment";
import { volumeUsersFlag } from "../confinement";
import type { CoreContext } from "./core-service";
import { httpHealth } from "./health";
import { publicUrl, zooKeeperServers, zooKeeperUrl } from "./ports";
import { keyFile, secretsKeySetting } from "./secrets-key";
import type { ServiceSpec } from "./service-spec";

/** The share of the container's memory for the Java heap, if upstream's image is used. */
const heapShare = 0.6;

/** Settings that both placements share. */
export function chronosFlags(environment: Environment): string[] {
  const { core, sessionTimeoutSeconds } = environment;
  const volumeUsers = volumeUsersFlag(environment.volumeUsers);
  return [
    ...["--master", zooKeeperUrl(core, "mesos")],
    ...["--zk_hosts", zooKeeperServers(core)],
    ...(sessionTimeoutSeconds ? ["--zk_timeout", String(sessionTimeoutSeconds * 1000)] : []),
    ...["--webui_url", publicUrl(environment, "chronos")],
    ...(environment.internalAuth ? ["--confine_tasks"] : []),
    ...(environment.unconfined.jobs.length > 0 ? ["--unconfined", environment.unconfined.jobs.join(",")] : []),
    ...(volumeUsers ? ["--volume_users", volumeUsers] : []),
    // A job that is due should not wait for the next round of offers.
    ...["--min_revive_offers_interval", "1000"],
  ];
}

const mailPasswordFile = "/mail-password";

/** The variables for e-mail to job owners, except the password. */
export function chronosMailEnv({ name, alerts: { email } }: Environment): Record<string, string> {
  if (!email) return {};
  return {
    CHRONOS_CLUSTER_NAME: name,
    CHRONOS_MAIL_SERVER: email.server,
    CHRONOS_MAIL_FROM: email.from,
    CHRONOS_MAIL_REQUIRE_TLS: String(email.requireTls),
    ...(email.username && { CHRONOS_MAIL_USER: email.username }),
  };
}

/** Chronos, with one instance on each core machine. Followers forward requests to the leader. */
export function chronos(
  machine: PlannedCore,
  { environment, secretsKeys: { chronos: key } }: CoreContext,
): ServiceSpec {
  const memoryMb = environment.limits.chronos?.memoryMb ?? 1024;
  const mailPassword = environment.alerts.email?.password;
  const files = [
    ...(key ? [keyFile(key)] : []),
    ...(mailPassword ? [{ path: mailPasswordFile, content: pulumi.secret(mailPassword), permissions: "0600" }] : []),
  ];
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
      ...chronosMailEnv(environment),
      ...(mailPassword && { CHRONOS_MAIL_PASSWORD: `file://${mailPasswordFile}` }),
    },
    command: [
      ...["--hostname", machine.address, "--http_address", machine.address],
      ...(key ? ["--secrets_key", secretsKeySetting] : []),
      ...chronosFlags(environment),
    ],
    files,
    health: httpHealth(machine.address, chronosPort, "/ping"),
  };
}
