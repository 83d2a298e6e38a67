import { run, succeeded } from "../../cluster/support/cli";
import { environment, type Workloads } from "./workloads";

/** What has become of events that were published. */
export interface Published {
  confirmed: number;
  missing: number;
  twice: number;
  /** From the first event's publication to the last one's result. */
  seconds: number;
  /** From an event's publication to its result, for half of them. */
  median_ms: number;
}

/** The image that an app runs in, as the slaves know it. */
export async function imageOf(cluster: Workloads, app: string): Promise<string> {
  return (await cluster.app(app)).container.docker.image;
}

/**
 * Publishes events, so many a second, from a container of its own, and waits until the service has worked on them.
 * @param service its URL; default: what Marathon tells of `mywebservice`
 */
export async function publish(cluster: Workloads, events: number, rate: number, service?: string): Promise<Published> {
  const env = service === undefined ? "" : `--env SERVICE_URL=${service} `;
  const load = `docker run --rm ${env}${await imageOf(cluster, "rabbitworker")} load ${events} --rate ${rate}`;
  const ran = await succeeded(run("./drover", ["ssh", `${environment}/slave-000`, load], { timeoutSeconds: 300 }));
  return JSON.parse(ran.stdout);
}
