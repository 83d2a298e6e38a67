import { type ChildProcess, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { bundle } from "../../../cli/images/bundle";
import { TestCluster } from "../../../services/chronos/test/test-cluster";
import { DnsClient } from "./dns-client";

export interface Target {
  client: DnsClient;
  /** The cluster's zone, such as `mesos`. */
  domain: string;
  /** The base URL of the HTTP API, without a trailing slash. */
  http: string;
  /** The response code before a master was available; undefined for an external server. */
  before?: string;
  logs(): string;
  remove(): Promise<void>;
}

/**
 * Uses the mesos-dns at `MESOS_DNS` (`ip:port`) and `MESOS_DNS_HTTP`, whose cluster must have a running task. Otherwise
 * starts one before ZooKeeper and the master are available.
 */
export async function startTarget(): Promise<Target> {
  const { MESOS_DNS: dns, MESOS_DNS_HTTP: http, MESOS_DNS_DOMAIN: domain = "mesos" } = process.env;
  if (dns && http) {
    const [address = "", port = "53"] = dns.split(":");
    return { client: new DnsClient(address, Number(port)), domain, http, logs: () => "", remove: async () => {} };
  }
  const cluster = await TestCluster.start();
  const [port, httpPort] = [await freePort(), await freePort()];
  await cluster.mesos.zookeeper.stop();
  const child = await start(cluster, port, httpPort);
  const client = new DnsClient("127.0.0.1", port);
  const before = await waitFor("the first response", async () => (await client.query("leader.mesos", "A")).rcode);
  await cluster.mesos.zookeeper.start();
  await cluster.mesos.replaceMaster();
  const chronos = await cluster.chronos("/chronos");
  await chronos.waitUntilReady();
  const job = { name: "Names_1", command: "sleep 1000", schedule: "R1//PT1H", cpus: 0.1, mem: 32, disk: 1 };
  await chronos.call("POST", "iso8601", job);
  await waitFor("the task to start", async () => (await chronos.state(job.name)) === "1 running", 20_000);
  return {
    client,
    domain,
    http: `http://127.0.0.1:${httpPort}`,
    before,
    logs: () => cluster.mesos.logs(),
    remove: async () => {
      child.kill("SIGKILL");
      await cluster.mesos.remove();
    },
  };
}

async function start(cluster: TestCluster, port: number, httpport: number): Promise<ChildProcess> {
  const file = join(cluster.mesos.directory, "config.json");
  await bundle({ "mesos-dns": join(__dirname, "../../../services/mesos-dns/main.ts") }, cluster.mesos.directory);
  const config = {
    ...{ zk: `zk://${cluster.mesos.zookeeper.server}/mesos`, refreshSeconds: 1, ttl: 1, listener: "127.0.0.1", port },
    ...{ HTTPListener: "127.0.0.1", httpport, externalon: false, IPSources: ["host"], zkDetectionTimeout: 60 },
  };
  writeFileSync(file, JSON.stringify(config));
  const child = spawn(process.execPath, [join(cluster.mesos.directory, "mesos-dns.cjs"), `-config=${file}`], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  process.once("exit", () => child.kill("SIGKILL"));
  return child;
}
