import type { Leadership } from "@drover/lib/framework/leadership";
import { listen } from "@drover/lib/http/server";
import type { Logger } from "@drover/lib/log";
import { apiListener } from "./api/api-server";
import { Candidate } from "./leader/candidate";
import type { Leader } from "./leader/leader";
import type { Settings } from "./settings";

export interface Chronos {
  port: number;
  /** Leaves the election, so that another instance leads at once. Tasks keep running. */
  close(): Promise<void>;
}

/**
 * Starts an instance, which serves HTTP and joins the leader election. It waits for ZooKeeper and Mesos to be available.
 * An instance that loses ZooKeeper rejoins the election instead of exiting.
 * @throws Error if the port is in use
 */
export async function startChronos(settings: Settings, log: Logger): Promise<Chronos> {
  const leadership: Leadership<Leader> = {};
  const address = `${settings.hostname}:${settings.http_port}`;
  const listener = apiListener({ settings, address, leadership, log });
  const http = await listen(listener, settings.http_port, settings.http_address);
  const candidate = new Candidate({ settings, address, leadership, log });
  candidate.start();
  return {
    port: http.port,
    close: async () => {
      // Finish in-flight requests while this instance still leads.
      await http.close();
      await candidate.close();
    },
  };
}
