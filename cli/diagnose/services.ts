import { get } from "@drover/lib/http/tunnel";
import { chronosPort, marathonPort, mesosMasterPort } from "@drover/lib/ports";
import type { Environment } from "../../stacks/environment";
import type { Cluster } from "../cluster/cluster";
import type { Diagnostics } from "./diagnostics";
import { withoutPrivateFields } from "./secrets";

/** With the time that it takes to find a core machine to ask through, when the first ones are gone. */
const answerLimitMs = 25_000;

const embed = ["tasks", "counts", "deployments", "lastTaskFailure"].map((part) => `embed=apps.${part}`).join("&");

/** What the services tell of themselves, by the file that it goes to: port and path. */
const questions: Readonly<Record<string, readonly [number, string]>> = {
  "mesos.json": [mesosMasterPort, "/state"],
  "marathon.json": [marathonPort, "/v2/info"],
  "apps.json": [marathonPort, `/v2/apps?${embed}`],
  "queue.json": [marathonPort, "/v2/queue"],
  "deployments.json": [marathonPort, "/v2/deployments"],
  "jobs.json": [chronosPort, "/v1/scheduler/jobs"],
};

/** Asks Mesos, Marathon and Chronos beside the front door, which may be what is broken: whoever answers first will do. */
export async function collectFromServices(
  cluster: Cluster,
  { core, chronos }: Environment,
  notes: Diagnostics,
): Promise<void> {
  const isInCore = (port: number) => port !== chronosPort || chronos.placement === "core";
  const ask = async (port: number, path: string) => {
    if (!isInCore(port)) return JSON.stringify(await cluster.request("chronos", path));
    const answers = core.map(async ({ hostname, address }) => {
      const { status, body } = await get(cluster.link.dial, address, port, path, answerLimitMs);
      if (status !== 200) throw new Error(`${hostname} answers ${status}`);
      return body;
    });
    return Promise.any(answers).catch(({ errors }: AggregateError) => {
      throw new Error(errors.map((error: Error) => error.message).join("; "));
    });
  };
  await Promise.all(
    Object.entries(questions).map(([file, [port, path]]) =>
      notes.collect(file, answerLimitMs, async () => withoutPrivateFields(await ask(port, path))),
    ),
  );
}
