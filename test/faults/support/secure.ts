import { accessSecrets, registryPushLogin } from "@drover/lib/access";
import { type Credentials, formatCredentials } from "@drover/lib/credentials";
import * as ports from "@drover/lib/ports";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { coreTargets } from "../../../cli/cluster/ssh-targets";
import { secretsIn } from "../../../cli/diagnose/secrets";
import { exportState } from "../../../cli/pulumi/deployment";
import { outputs, stackEnvironment } from "../../../cli/pulumi/stack";
import { resourcesIn } from "../../../cli/pulumi/state";
import { Logins, type Role } from "../../../components/auth/logins";
import { deriveMutualTlsCredentials } from "../../../components/auth/mutual-tls";
import { run, succeeded } from "../../cluster/support/cli";
import { useCopyOf } from "../../cluster/support/environment-copy";

/** An environment with `drover:internalAuth`. */
export const stack = useCopyOf("secure");

const environment = stackEnvironment(stack);

/** Addresses of the first core machine and of the first slave. */
export const [core = "", slave = ""] = [environment.core[0]?.address, environment.slaves[0]?.address];

/** Runs a script as root on a machine. It is passed on stdin, because it may contain a password. */
export async function on(hostname: string, script: string): Promise<string> {
  return (await succeeded(run("docker", ["exec", "-i", `drover-${stack}-${hostname}`, "bash"], { input: script })))
    .stdout;
}

/** The current credentials, from the state. */
export async function currentLogins(): Promise<Logins> {
  const identity = resourcesIn(await exportState(stack)).find(({ type }) => type === "drover:index:Identity");
  const { seeds } = (identity as unknown as { outputs: { seeds: { plaintext: string } } }).outputs;
  return new Logins(JSON.parse(seeds.plaintext));
}

/** The HTTP status of a request from a core machine. */
export async function statusOf(url: string, login?: Credentials, method = "GET"): Promise<number> {
  const user = login ? `user = ${formatCredentials(login)}` : "";
  return Number(
    await on("ops100", `curl -s -m 30 -o /dev/null -w '%{http_code}' -X ${method} -K - '${url}' <<< '${user}'`),
  );
}

/** One URL of each service, and the role that may read it. */
export const pages: Readonly<Record<string, Role>> = {
  [`${core}:${ports.mesosMasterPort}/metrics/snapshot`]: "core",
  [`${core}:${ports.marathonPort}/v2/apps`]: "slave",
  [`${core}:${ports.chronosPort}/v1/scheduler/jobs`]: "core",
  [`${core}:${ports.consolePort}/api/volumes`]: "core",
  [`${core}:${ports.configServerPort}/named.tar.gz`]: "reader",
  [`${core}:${ports.edgePort}/health`]: "visitor",
  [`${slave}:${ports.mesosAgentPort}/state`]: "visitor",
  [`${slave}:${ports.edgePort}/metrics`]: "visitor",
  [`${slave}:${ports.volumesPort}/volumes`]: "visitor",
};

/** The ZooKeeper trees that a session with these credentials can read. */
export async function readableTrees(credentials: Credentials[]): Promise<string[]> {
  const machines = coreTargets(stack, await outputs(stack));
  const found: string[] = [];
  await withZooKeeper(
    machines,
    async (client) => {
      for (const tree of ["/mesos", "/marathon", "/chronos", "/drover/volumes"]) {
        try {
          await client.children(tree);
          found.push(tree);
        } catch (error) {
          if (!isZookeeperError(error, "NO_AUTH")) throw error;
        }
      }
    },
    credentials,
  );
  return found;
}

/** Whether the registry serves a slave that presents the client certificate derived from `logins`, or none. */
export async function readsRegistry(logins?: Logins): Promise<boolean> {
  const tls = logins && (await deriveMutualTlsCredentials(logins, "registry"));
  const options = tls ? `--cert <(echo '${tls.certificate}') --key <(echo '${tls.key}')` : "";
  return (await on("slave-000", `curl -sk -m 30 ${options} https://${slave}:5000/v2/_catalog || true`)).includes(
    "repositories",
  );
}

/** One line of each private key in the state, and every secret there that looks like a password or key. */
async function secretsOfState(): Promise<string[]> {
  const texts = secretsIn(await exportState(stack));
  const keys = texts.flatMap((text) =>
    [...text.matchAll(/BEGIN[ A-Z]+PRIVATE KEY-+\n.+\n(.+)/g)].map(([, line = ""]) => line),
  );
  return [...keys, ...texts.filter((text) => /^[\w+=-]{24,64}$/.test(text))];
}

/** The state's secrets and everything derived from the current password and seed, in printable forms. */
export async function secretsOf(logins: Logins): Promise<string[]> {
  const roles = (["core", "reader", "slave", "visitor"] as const).map((role) => logins.of(role));
  const tlsCredentials = [
    await deriveMutualTlsCredentials(logins, "zookeeper"),
    await deriveMutualTlsCredentials(logins, "registry"),
  ];
  const { credentials } = await outputs(stack);
  return [
    ...(await secretsOfState()),
    ...[credentials, credentials.viewer, registryPushLogin(credentials)].map(({ password }) => password),
    accessSecrets(credentials).sessionKey,
    logins.seedInUse.secret,
    ...roles.flatMap((login) => [login.password, btoa(formatCredentials(login))]),
    ...["marathon", "chronos"].map((name) => logins.framework(name).secret),
    ...tlsCredentials.map(({ key }) => key.split("\n")[2] ?? ""),
  ];
}
