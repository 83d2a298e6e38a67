import type * as pulumi from "@pulumi/pulumi";
import { type Keyring, keyringFile } from "../../operations/ready/keyring";
import type { Environment } from "../../stacks/environment";
import { appRegistryFolder } from "../../templates/cloud-init/app-registry";
import type { MachineSecret } from "../machines/secrets";
import { circleOf } from "./circle";
import { edgeAuthEnv } from "./core-services";
import { type Logins, loginLines, loginSetting, loginsFolder } from "./logins";
import { agentAcls, mesosAuthEnv, mesosCredential } from "./mesos-rights";
import { zooKeeperUrls } from "./zookeeper-urls";

/** What the services of a slave are told more: variables, and options of `docker run`. No secret is among it. */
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

/** All that a slave holds, by path. */
export async function slaveFiles(environment: Environment, logins: Logins): Promise<Record<string, string>> {
  const reader = environment.appRegistry && (await circleOf(logins, "registry"));
  return {
    [`${loginsFolder}/credential`]: JSON.stringify(mesosCredential(logins.of("slave"))),
    [`${loginsFolder}/credentials`]: JSON.stringify({ credentials: logins.all("visitor").map(mesosCredential) }),
    [`${loginsFolder}/acls`]: JSON.stringify(agentAcls),
    [`${loginsFolder}/slave`]: loginLines([logins.of("slave")]),
    [`${loginsFolder}/visitor`]: loginLines(logins.accepted("visitor")),
    [`${loginsFolder}/zk`]: zooKeeperUrls(environment, "drover/volumes", logins.accepted("slave")),
    // Docker shows it at each pull, whatever logins a cloud or a task has for other registries.
    ...(reader && {
      [`${appRegistryFolder}/client.cert`]: reader.certificate,
      [`${appRegistryFolder}/client.key`]: reader.key,
    }),
  };
}

/** Those files, with the units that read them. */
export function slaveLogins(environment: Environment, logins: pulumi.Output<Logins>): MachineSecret {
  const files = logins.apply((known) => slaveFiles(environment, known));
  return { name: "logins", files, units: ["volumes.service", "mesos-agent.service", "edge.service"] };
}

/** What commands and the plugin find on a core machine. */
export function coreKeyring(logins: pulumi.Output<Logins>): MachineSecret {
  const files = logins.apply((known) => {
    const keyring: Keyring = { core: known.all("core"), visitor: known.of("visitor") };
    return { [keyringFile]: JSON.stringify(keyring) };
  });
  return { name: "keyring", files, units: [] };
}
