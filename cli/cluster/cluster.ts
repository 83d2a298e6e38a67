import { isTransient } from "@drover/lib/marathon/error";
import { ClusterLink } from "@drover/lib/remote/link";
import { connectionTo, savedLogin } from "../login/saved-login";
import type { Outputs } from "../pulumi/state";
import { ClusterApi, ServiceUnavailableError } from "./api";
import { runningOutputs } from "./outputs";
import { coreTargets } from "./ssh-targets";

/** A running cluster, reached through its load balancer as the admin, and through SSH for internal services. */
export class RunningCluster extends ClusterApi {
  /** Tunnels into the cluster's network. */
  override readonly link: ClusterLink;

  constructor(
    name: string,
    readonly outputs: Outputs,
    timeoutMs?: number,
  ) {
    const { credentials, endpoints, caCertificate, frontDoorAddress } = outputs;
    const connection = connectionTo({ endpoints, ca: caCertificate, address: frontDoorAddress });
    // First, because it applies the environment's `drover:readyTimeoutSeconds`.
    const core = coreTargets(name, outputs);
    super(
      name,
      endpoints,
      { ...connection, credentials: { user: credentials.username, password: credentials.password } },
      timeoutMs,
    );
    this.link = new ClusterLink(core);
  }

  override machineName(address: string): string {
    return this.outputs.machines.find((machine) => machine.address === address)?.hostname ?? address;
  }

  close(): void {
    this.link.close();
  }
}

/**
 * Runs `work` with a connection to an environment's cluster.
 * @throws Error that suggests `drover status` when a service is unavailable
 */
export async function withCluster<T>(environment: string, work: (cluster: RunningCluster) => Promise<T>): Promise<T> {
  const cluster = new RunningCluster(environment, await runningOutputs(environment));
  try {
    return await work(cluster);
  } catch (error) {
    if (!isTransient(error) && !(error instanceof ServiceUnavailableError)) throw error;
    throw new Error(`${error.message}\nTo see what is unhealthy, run: drover status ${environment}`);
  } finally {
    cluster.close();
  }
}

/** Like {@link withCluster}, for work that needs only the public APIs. It runs as the logged-in user, if any. */
export async function withClusterApi<T>(environment: string, work: (api: ClusterApi) => Promise<T>): Promise<T> {
  const login = savedLogin(environment);
  if (!login) return withCluster(environment, work);
  const connection = { ...connectionTo(login), headers: { authorization: `Bearer ${login.token}` } };
  return work(new ClusterApi(environment, login.endpoints, connection)).catch((error: Error & { status?: number }) => {
    throw error.status === 401 ? new Error(`the session has expired. Run: drover login ${environment}`) : error;
  });
}
