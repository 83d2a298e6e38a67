import { get } from "@drover/lib/http/tunnel";
import { chronosPort, marathonPort, mesosMasterPort } from "@drover/lib/ports";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Environment } from "../../stacks/environment";
import type { RunningCluster } from "../cluster/cluster";
import type { Diagnostics } from "./diagnostics";
import { withoutPrivateFields } from "./secrets";

/** Includes the time to find a reachable core machine to tunnel through. */
const timeoutMs = 25_000;

const embed = ["tasks", "counts", "deployments", "lastTaskFailure"].map((part) => `embed=apps.${part}`).join("&");

/** The port and path of each endpoint, by output file. */
const endpoints: Readonly<Record<string, readonly [number, string]>> = {
  "mesos.json": [mesosMasterPort, "/state"],
  "marathon.json": [marathonPort, "/v2/info"],
  "apps.json": [marathonPort, `/v2/apps?${embed}`],
  "queue.json": [marathonPort, "/v2/queue"],
  "deployments.json": [marathonPort, "/v2/deployments"],
  "jobs.json": [chronosPort, "/v1/scheduler/jobs"],
};

/** Queries Mesos, Marathon and Chronos directly, because the load balancer may be broken. The first response wins. */
export async function collectFromServices(
  cluster: RunningCluster,
  { core, chronos }: Environment,
  diagnostics: Diagnostics,
): Promise<void> {
  const isInCore = (port: number) => port !== chronosPort || chronos.placement === "core";
  const query = async (port: number, path: string) => {
    if (!isInCore(port)) return JSON.stringify(await cluster.request("chronos", path));
    const responses = core.map(async ({ hostname, address }) => {
      const { status, body } = await get(cluster.link.dial, address, port, path, machineTimeout(timeoutMs));
      if (status !== 200) throw new Error(`${hostname} returned ${status}`);
      return body;
    });
    return Promise.any(responses).catch(({ errors }: AggregateError) => {
      throw new Error(errors.map((error: Error) => error.message).join("; "));
    });
  };
  await Promise.all(
    Object.entries(endpoints).map(([file, [port, path]]) =>
      diagnostics.collect(file, machineTimeout(timeoutMs), async () => withoutPrivateFields(await query(port, path))),
    ),
  );
}
