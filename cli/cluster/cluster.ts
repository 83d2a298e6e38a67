import { isPassing } from "@drover/lib/marathon/error";
import { ClusterLink } from "../../operations/ready/link";
import { connectionTo, savedLogin } from "../login/saved-login";
import type { Outputs } from "../pulumi/stack";
import { ClusterApi, ServiceUnavailableError } from "./api";
import { runningOutputs } from "./outputs";
import { coreTargets } from "./ssh-targets";

/**
 * A running cluster, as commands reach it: through the front door with the cluster's own certificate and password, and
 * through SSH to what is not to be seen from outside. All of it comes from the stack's outputs.
 */
export class Cluster extends ClusterApi {
  /** Tunnels into the cluster's network. */
  override readonly link: ClusterLink;

  constructor(
    name: string,
    readonly outputs: Outputs,
    timeoutMs?: number,
  ) {
    const { credentials, endpoints, caCertificate, frontDoorAddress } = outputs;
    const way = connectionTo({ endpoints, ca: caCertificate, address: frontDoorAddress });
    super(
      name,
      endpoints,
      { ...way, credentials: { user: credentials.username, password: credentials.password } },
      timeoutMs,
    );
    this.link = new ClusterLink(coreTargets(name, outputs));
  }

  /** The name of the machine that has an address; the address itself where the program gave it no name. */
  override machineName(address: string): string {
    return this.outputs.machines.find((machine) => machine.address === address)?.hostname ?? address;
  }

  close(): void {
    this.link.close();
  }
}

/**
 * Opens the cluster of an environment for as long as `work` takes.
 * @throws Error with the command that tells more, when a service does not answer
 */
export async function withCluster<T>(environment: string, work: (cluster: Cluster) => Promise<T>): Promise<T> {
  const cluster = new Cluster(environment, await runningOutputs(environment));
  try {
    return await work(cluster);
  } catch (error) {
    if (!isPassing(error) && !(error instanceof ServiceUnavailableError)) throw error;
    throw new Error(`${error.message}\n\`drover status ${environment}\` says what of the cluster is not well.`);
  } finally {
    cluster.close();
  }
}

/** The same for work that needs the front door only: in the name of who has logged in, where somebody has. */
export async function withClusterApi<T>(environment: string, work: (door: ClusterApi) => Promise<T>): Promise<T> {
  const login = savedLogin(environment);
  if (!login) return withCluster(environment, work);
  const way = { ...connectionTo(login), headers: { authorization: `Bearer ${login.token}` } };
  return work(new ClusterApi(environment, login.endpoints, way)).catch((error: Error & { status?: number }) => {
    throw error.status === 401
      ? new Error(`the session has ended: \`drover login ${environment}\` begins another`)
      : error;
  });
}
