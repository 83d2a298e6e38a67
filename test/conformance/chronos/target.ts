import { ChronosApi } from "../../../services/chronos/test/chronos-api";
import { TestCluster } from "../../../services/chronos/test/test-cluster";

export interface Target {
  api: ChronosApi;
  /** The logs of the processes that this suite started. */
  logs(): string;
  remove(): Promise<void>;
}

/** The name prefix of this suite's jobs. */
export const prefix = "conformance-";

/** Uses the Chronos at `CHRONOS_URL`, or starts one with Mesos and ZooKeeper. README.md lists the requirements. */
export async function startTarget(): Promise<Target> {
  const url = process.env.CHRONOS_URL;
  if (url) {
    const password = process.env.CHRONOS_PASSWORD;
    const authorization = password ? `Basic ${Buffer.from(password).toString("base64")}` : undefined;
    const api = new ChronosApi(url.replace(/\/+$/, ""), authorization);
    return { api, logs: () => "", remove: () => clear(api) };
  }
  const cluster = await TestCluster.start();
  const chronos = await cluster.chronos("/conformance");
  await chronos.waitUntilReady();
  return { api: chronos, logs: () => cluster.mesos.logs(), remove: () => cluster.mesos.remove() };
}

/** Deletes the suite's jobs, children first. */
export async function clear(api: ChronosApi): Promise<void> {
  const { body } = await api.get("jobs");
  const names = (body as { name: string }[]).map(({ name }) => name).filter((name) => name.startsWith(prefix));
  for (const name of names.reverse()) await api.call("DELETE", `job/${name}`);
}
