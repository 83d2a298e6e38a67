import type * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../../stacks/environment";
import type { ServiceName } from "../../stacks/settings/services";
import type { ServiceSpec } from "../core/service-spec";
import { type Logins, loginLines, loginSetting, loginsFolder, principalOf } from "./logins";
import { masterAcls, masterAuthEnv, masterCredentials } from "./mesos-acls";
import { deriveMutualTlsCredentials } from "./mutual-tls";
import { zooKeeperUrls } from "./zookeeper";

/** What authentication adds to a service. Secrets are only in files, which the variables refer to. */
interface Addition {
  env: Record<string, string>;
  /** By file name in {@link loginsFolder}. */
  files: Record<string, (logins: Logins) => string | Promise<string>>;
}

const memberTls = [
  "sslQuorum=true",
  `ssl.quorum.keyStore.location=${loginsFolder}/member.pem`,
  `ssl.quorum.trustStore.location=${loginsFolder}/authorities.pem`,
  // All members share one certificate.
  "ssl.quorum.hostnameVerification=false",
];

/** The master knows only one of the secrets, so the framework tries each. */
const frameworkSecrets = (name: string) => (logins: Logins) =>
  logins.acceptedSeeds.map((seed) => logins.framework(name, seed).secret).join("\n");

const configReader: Addition = {
  env: { CONFIG_NETRC_FILE: `${loginsFolder}/netrc` },
  files: { netrc: (logins) => `default login ${logins.of("reader").user} password ${logins.of("reader").password}\n` },
};

/** HAProxy and mesos-dns have their credentials in their own configuration files. */
function additions({ env }: ServiceSpec, environment: Environment): Partial<Record<ServiceName, Addition>> {
  return {
    zookeeper: {
      env: {
        ZOO_CFG_EXTRA: [env.ZOO_CFG_EXTRA, ...memberTls].join(" "),
        // Java does a reverse DNS lookup for each TLS peer, and its timeout is longer than an election's.
        JVMFLAGS: `${env.JVMFLAGS} -Djdk.net.hosts.file=/etc/hosts`,
      },
      files: {
        "member.pem": (logins) =>
          deriveMutualTlsCredentials(logins, "zookeeper").then(({ key, certificate }) => key + certificate),
        "authorities.pem": (logins) =>
          deriveMutualTlsCredentials(logins, "zookeeper").then(({ authorities }) => authorities),
      },
    },
    "mesos-master": {
      env: { ...masterAuthEnv, MESOS_ZK: loginSetting("zk") },
      files: {
        zk: (logins) => zooKeeperUrls(environment, "mesos", [logins.of("core")]),
        credentials: (logins) => JSON.stringify(masterCredentials(environment, logins)),
        acls: (logins) => JSON.stringify(masterAcls(environment, logins)),
      },
    },
    marathon: {
      env: {
        MARATHON_ZK: loginSetting("zk"),
        MARATHON_HTTP_CREDENTIALS: loginSetting("core"),
        MARATHON_HTTP_SLAVE_CREDENTIALS: loginSetting("slave"),
        ...(env.MARATHON_EDGE_URLS && { MARATHON_EDGE_CREDENTIALS: loginSetting("visitor") }),
        MARATHON_MESOS_AUTHENTICATION: "true",
        MARATHON_MESOS_AUTHENTICATION_PRINCIPAL: principalOf("marathon"),
        MARATHON_MESOS_AUTHENTICATION_SECRET_FILE: `${loginsFolder}/framework`,
      },
      files: {
        zk: (logins) => zooKeeperUrls(environment, "marathon", logins.accepted("core")),
        core: (logins) => loginLines(logins.accepted("core")),
        slave: (logins) => loginLines(logins.accepted("slave")),
        visitor: (logins) => loginLines(logins.accepted("visitor")),
        framework: frameworkSecrets("marathon"),
      },
    },
    chronos: {
      env: {
        CHRONOS_ZK_AUTH: loginSetting("core"),
        CHRONOS_HTTP_CREDENTIALS: loginSetting("core"),
        CHRONOS_MESOS_AUTHENTICATION_PRINCIPAL: principalOf("chronos"),
        CHRONOS_MESOS_AUTHENTICATION_SECRET_FILE: `${loginsFolder}/framework`,
      },
      files: { core: (logins) => loginLines(logins.accepted("core")), framework: frameworkSecrets("chronos") },
    },
    "config-server": {
      env: { CONFIG_READERS_FILE: `${loginsFolder}/readers` },
      files: {
        readers: (logins) =>
          logins
            .accepted("reader")
            .map(({ user, password }) => `${user}:{PLAIN}${password}\n`)
            .join(""),
      },
    },
    backup: {
      env: { BACKUP_ZK: loginSetting("zk") },
      files: { zk: (logins) => zooKeeperUrls(environment, "backup", logins.accepted("core")) },
    },
    bind: configReader,
    kea: configReader,
    console: {
      env: { CONSOLE_CORE_CREDENTIALS: loginSetting("core"), CONSOLE_VISITOR_CREDENTIALS: loginSetting("visitor") },
      files: {
        core: (logins) => loginLines(logins.all("core")),
        visitor: (logins) => loginLines([logins.of("visitor")]),
      },
    },
    edge: {
      env: edgeAuthEnv,
      files: {
        slave: (logins) => loginLines([logins.of("slave")]),
        visitor: (logins) => loginLines(logins.accepted("visitor")),
      },
    },
  };
}

/** Read-only credentials for route controllers, on core machines and slaves. */
export const edgeAuthEnv = {
  EDGE_MARATHON_CREDENTIALS: loginSetting("slave"),
  EDGE_HTTP_CREDENTIALS: loginSetting("visitor"),
};

/** Adds authentication to a core service. Without `logins`, the service is unchanged. */
export function withLogins(
  spec: ServiceSpec,
  environment: Environment,
  logins: pulumi.Output<Logins> | undefined,
): ServiceSpec {
  const added = additions(spec, environment)[spec.name];
  if (!logins || !added) return spec;
  const files = Object.entries(added.files).map(([name, render]) => ({
    path: `${loginsFolder}/${name}`,
    content: logins.apply(async (known) => render(known)),
    permissions: "0600",
  }));
  return { ...spec, env: { ...spec.env, ...added.env }, files: [...(spec.files ?? []), ...files] };
}
