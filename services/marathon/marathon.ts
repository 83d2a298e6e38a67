import type { Leadership } from "@drover/lib/framework/leadership";
import { listen } from "@drover/lib/http/server";
import type { Logger } from "@drover/lib/log";
import { dataFormat } from "@drover/lib/marathon/stored-data";
import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { assertSupportedFormat } from "@drover/lib/zookeeper/format-version";
import { LeaderLatch } from "@drover/lib/zookeeper/leader-latch";
import { apiListener } from "./api/api-server";
import { EventBus } from "./events/event-bus";
import { Leader } from "./leader/leader";
import type { Settings } from "./settings";
import { Store } from "./state/store";

export interface MarathonOptions {
  settings: Settings;
  log: Logger;
  /** Called after losing leadership, abdicating or failing to read the state. The process must exit with an error. */
  onEnd: (reason: string) => void;
}

export interface Marathon {
  port: number;
  /** Leaves the election, so that another instance leads at once. Tasks keep running. */
  close(): Promise<void>;
}

/** Time for the response to `DELETE /v2/leader` to be sent. */
const abdicationMs = 500;

/**
 * Starts an instance, which serves HTTP and joins the leader election.
 * @throws Error if ZooKeeper is unreachable or has a newer data format, or the port is in use
 */
export async function startMarathon({ settings, log, onEnd }: MarathonOptions): Promise<Marathon> {
  const { servers, path, credentials } = settings.zk;
  const zookeeper = await ZookeeperClient.connect({
    servers,
    ...(credentials ? { credentials } : {}),
    sessionTimeoutMs: settings.zk_session_timeout,
    operationTimeoutMs: settings.zk_timeout,
  });
  const statePath = `${path === "/" ? "" : path}/state`;
  // An instance that cannot read the data must not join the election.
  await assertSupportedFormat(zookeeper, statePath, dataFormat).catch(async (error: unknown) => {
    await zookeeper.close();
    throw error;
  });
  const leadership: Leadership<Leader> = {};
  let hasEnded = false;
  const fail = (reason: string) => {
    if (!hasEnded) onEnd(reason);
    hasEnded = true;
  };
  const address = `${settings.hostname}:${settings.http_port}`;
  const abdicate = () => void setTimeout(() => fail("leadership abdicated"), abdicationMs);
  const http = await listen(
    apiListener({ settings, address, leadership, log, abdicate }),
    settings.http_port,
    settings.http_address,
  );

  const lead = async () => {
    log.info("elected");
    const limits = {
      maxNodeBytes: settings.zk_max_node_size,
      compressAboveBytes: settings.zk_compression ? settings.zk_compression_threshold : Number.POSITIVE_INFINITY,
      maxVersions: settings.zk_max_versions,
    };
    leadership.leader = await Leader.start({
      settings,
      store: new Store(zookeeper, statePath, limits, log),
      detector: createMasterDetector(settings.master, settings.zk_session_timeout),
      events: new EventBus(),
      log,
      onFatal: fail,
    });
  };
  const latch = new LeaderLatch(zookeeper, `${path === "/" ? "" : path}/leader-curator`, address, {
    onElected: () => void lead().catch((error: Error) => fail(`cannot lead: ${error.message}`)),
    onDeposed: () => fail("leadership lost"),
    onLeader: (leader) => {
      if (leader) leadership.address = leader;
      else delete leadership.address;
    },
  });
  await latch.start();
  zookeeper.onState((state) => {
    if (state === "expired") fail("ZooKeeper session lost");
  });

  return {
    port: http.port,
    close: async () => {
      hasEnded = true;
      // Finish in-flight requests while this instance still leads.
      await http.close();
      leadership.leader?.close();
      await latch.close().catch(() => {});
      await zookeeper.close();
    },
  };
}
