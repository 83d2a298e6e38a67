import { run, succeeded } from "../../cluster/support/cli";
import { environment, type Workloads } from "./workloads";

/** The results of a load run. */
export interface Published {
  confirmed: number;
  missing: number;
  twice: number;
  /** From the first event's publication to the last one's result. */
  seconds: number;
  /** The median time from an event's publication to its result. */
  median_ms: number;
}

/** A killed broker may restart on a slave that has to pull its image first. */
export const brokerTimeoutSeconds = 240;

/** An app's image, under the name that slaves use. */
export async function imageOf(cluster: Workloads, app: string): Promise<string> {
  return (await cluster.app(app)).container.docker.image;
}

/**
 * Publishes `rate` events a second from a new container, and waits until the service has processed them.
 * @param service the service's URL. Default: the address of `mywebservice` in Marathon.
 */
export async function publish(cluster: Workloads, events: number, rate: number, service?: string): Promise<Published> {
  const env = service === undefined ? "" : `--env SERVICE_URL=${service} `;
  const options = `--rate ${rate} --patience ${brokerTimeoutSeconds}`;
  const load = `docker run --rm ${env}${await imageOf(cluster, "rabbitworker")} load ${events} ${options}`;
  const result = await succeeded(run("./drover", ["ssh", `${environment}/slave-000`, load], { timeoutSeconds: 600 }));
  return JSON.parse(result.stdout);
}
