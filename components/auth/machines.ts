import { type Keyring, keyringFile } from "@drover/lib/remote/keyring";
import type { Environment } from "../../stacks/environment";
import { appRegistryFolder } from "../../templates/cloud-init/app-registry";
import { type ConfigPart, restart, secretFiles } from "../../templates/machine/config";
import { edgeAuthEnv } from "./core-services";
import { type Logins, loginLines, loginSetting, loginsFolder } from "./logins";
import { agentAcls, mesosAuthEnv, mesosCredential } from "./mesos-acls";
import { deriveMutualTlsCredentials } from "./mutual-tls";
import { zooKeeperUrls } from "./zookeeper";

/** The variables and `docker run` options that authentication adds to a slave's services. They hold no secrets. */
export const slaveAuth = {
  agent: {
    ...mesosAuthEnv,
    MESOS_CREDENTIAL: `${loginsFolder}/credential`,
    MESOS_HTTP_CREDENTIALS: `${loginsFolder}/credentials`,
    MESOS_ACLS: loginSetting("acls"),
  },
  edge: edgeAuthEnv,
  volumes: { VOLUMES_ZK: loginSetting("zk"), VOLUMES_HTTP_CREDENTIALS: loginSetting("visitor") },
  options: [`--volume=${loginsFolder}:${loginsFolder}:ro`],
};

/** A slave's secret files, by path. */
export async function slaveFiles(environment: Environment, logins: Logins): Promise<Record<string, string>> {
  const reader = environment.appRegistry && (await deriveMutualTlsCredentials(logins, "registry"));
  return {
    [`${loginsFolder}/credential`]: JSON.stringify(mesosCredential(logins.of("slave"))),
    [`${loginsFolder}/credentials`]: JSON.stringify({ credentials: logins.all("visitor").map(mesosCredential) }),
    [`${loginsFolder}/acls`]: JSON.stringify(agentAcls),
    [`${loginsFolder}/slave`]: loginLines([logins.of("slave")]),
    [`${loginsFolder}/visitor`]: loginLines(logins.accepted("visitor")),
    [`${loginsFolder}/zk`]: zooKeeperUrls(environment, "drover/volumes", logins.accepted("slave")),
    // Docker sends the client certificate at each pull, independently of logins to other registries.
    ...(reader && {
      [`${appRegistryFolder}/client.cert`]: reader.certificate,
      [`${appRegistryFolder}/client.key`]: reader.key,
    }),
  };
}

/** A slave's secret files, and the units that read them. */
export async function slaveLogins(environment: Environment, logins: Logins): Promise<ConfigPart> {
  const files = secretFiles(await slaveFiles(environment, logins));
  return { name: "logins", files, onChange: restart("volumes.service", "mesos-agent.service", "edge.service") };
}

/** The credentials that the command and the provider read on a core machine. */
export function coreKeyring(logins: Logins): ConfigPart {
  const keyring: Keyring = { core: logins.all("core"), visitor: logins.of("visitor") };
  return { name: "keyring", files: secretFiles({ [keyringFile]: JSON.stringify(keyring) }) };
}
