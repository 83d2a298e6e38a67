import { TestCluster } from "../../../services/marathon/test/test-cluster";
import { MarathonApi } from "./api";

export interface Target {
  api: MarathonApi;
  /** The logs of the processes that this suite started. */
  logs(): string;
  remove(): Promise<void>;
}

/**
 * Uses the Marathon at `MARATHON_URL`, or starts one. `MARATHON_PASSWORD` is `user:password`.
 * @param settings for a Marathon started here; an external one must have the same
 */
export async function startTarget(settings: Record<string, string>): Promise<Target> {
  const url = process.env.MARATHON_URL;
  if (url) {
    const api = new MarathonApi(url.replace(/\/+$/, ""), process.env.MARATHON_PASSWORD);
    return { api, logs: () => "", remove: () => api.clear() };
  }
  const cluster = await TestCluster.start();
  const marathon = await cluster.marathon("/marathon", settings);
  await marathon.waitUntilLeader();
  return { api: new MarathonApi(marathon.url), logs: () => cluster.mesos.logs(), remove: () => cluster.mesos.remove() };
}
