import type { Duplex } from "node:stream";
import { sendRequest } from "@drover/lib/http/client";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { type Dial, get, type Member } from "@drover/lib/http/tunnel";
import { findLeader } from "@drover/lib/mesos/operator";
import { withDeadline } from "@drover/lib/poll";
import {
  chronosPort,
  marathonPort,
  mesosAgentPort,
  mesosMasterPort,
  volumesPort,
  zooKeeperPort,
} from "@drover/lib/ports";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import * as dns from "dns-packet";
import { HEALTH_PATH } from "../../templates/haproxy/settings";

/** A failed readiness check, which the caller retries. */
export class NotReadyError extends Error {
  constructor(
    message: string,
    /** The affected machine, if any. */
    readonly hostname: string | undefined,
    /** The service whose log has the details. */
    readonly container: string,
  ) {
    super(message);
  }
}

/** Short, because probes are retried. It grows like that of the SSH login, which a tunnel's first probe includes. */
export const probeTimeoutMs = (): number => machineTimeout(3_000);

/** @throws Error that names `what` when the work exceeds the timeout */
export function withTimeout<T>(what: string, work: Promise<T>, timeoutMs = probeTimeoutMs()): Promise<T> {
  return withDeadline(work, timeoutMs, new Error(`${what}: no response within ${timeoutMs / 1000} s`));
}

/** Writes a request and reads until the stream ends or `isComplete` returns true. */
function exchange(stream: Duplex, query: Buffer | string, isComplete: (received: Buffer) => boolean): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0);
    const done = () => {
      stream.destroy();
      resolve(received);
    };
    stream.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (isComplete(received)) done();
    });
    stream.on("end", done);
    stream.on("error", reject);
    stream.write(query);
  });
}

/** A ZooKeeper server's mode: `leader`, `follower` or `standalone`. @throws Error when it is not serving */
export async function zooKeeperMode(
  dial: Dial,
  { hostname, address }: Member,
  timeoutMs = probeTimeoutMs(),
): Promise<string> {
  const stream = await withTimeout(hostname, dial(address, zooKeeperPort), timeoutMs);
  const response = await withTimeout(
    hostname,
    exchange(stream, "srvr", () => false),
    timeoutMs,
  );
  const mode = /^Mode: (\w+)/m.exec(String(response))?.[1];
  if (!mode) throw new Error(String(response).trim() || "no response");
  return mode;
}

/** Checks that every ZooKeeper server is a leader or a follower. */
export async function zooKeeperQuorum(dial: Dial, core: readonly Member[]): Promise<void> {
  await Promise.all(
    core.map((member) =>
      zooKeeperMode(dial, member).catch((error: Error) => {
        throw new NotReadyError(`ZooKeeper on ${member.hostname}: ${error.message}`, member.hostname, "zookeeper");
      }),
    ),
  );
}

/** Finds the elected Mesos master that has recovered its registry. */
export function electedMaster(dial: Dial, core: readonly Member[]): Promise<Member> {
  return findLeader(dial, core).catch((error: Error) => {
    throw new NotReadyError(error.message, core[0]?.hostname, "mesos-master");
  });
}

/**
 * Checks that all named slaves, and at least `wanted` in total, are registered.
 * @returns all registered slaves. Those that the program did not name use their address as hostname.
 */
export async function slavesRegistered(
  dial: Dial,
  leader: Member,
  slaves: readonly Member[],
  wanted: number,
): Promise<Member[]> {
  const { status, body } = await get(dial, leader.address, mesosMasterPort, "/slaves", probeTimeoutMs());
  if (status !== 200)
    throw new NotReadyError(`Mesos on ${leader.hostname} returned HTTP ${status}`, leader.hostname, "mesos-master");
  const response = JSON.parse(body) as {
    slaves: { hostname: string; active: boolean; deactivated?: boolean }[];
  };
  // A slave that was drained for maintenance counts as registered.
  const registered = response.slaves.filter(({ active, deactivated }) => active || deactivated);
  const active = new Set(registered.map(({ hostname }) => hostname));
  // An agent's hostname is its address, so that nothing has to resolve it.
  const missing = slaves.filter(({ address }) => !active.has(address)).map(({ hostname }) => hostname);
  if (missing.length > 0) {
    const shown = missing.slice(0, 5).join(", ") + (missing.length > 5 ? `, … ${missing.length} in total` : "");
    throw new NotReadyError(`slaves not registered yet: ${shown}`, missing[0], "mesos-agent");
  }
  if (active.size < wanted) {
    const log = "mesos-master";
    throw new NotReadyError(`${active.size} of ${wanted} slaves are registered`, leader.hostname, log);
  }
  const names = new Map(slaves.map(({ address, hostname }) => [address, hostname]));
  return [...active].map((address) => ({ address, hostname: names.get(address) ?? address }));
}

/** Checks HAProxy on every slave. Without it, the slave's tasks cannot reach other apps. */
export async function checkSlaveProxies(dial: Dial, slaves: readonly Member[]): Promise<void> {
  await Promise.all(
    slaves.map(async ({ hostname, address }) => {
      const response = await get(dial, address, 80, HEALTH_PATH, probeTimeoutMs()).catch((error: Error) => error);
      if (response instanceof Error || response.status !== 200) {
        const reason = response instanceof Error ? response.message : `HTTP ${response.status}`;
        throw new NotReadyError(`the proxy on ${hostname} is not serving: ${reason}`, hostname, "haproxy");
      }
    }),
  );
}

/** Checks the proxy and the volume driver on every slave. An agent registers and accepts tasks without them. */
export async function checkSlaveServices(dial: Dial, slaves: readonly Member[]): Promise<void> {
  await checkSlaveProxies(dial, slaves);
  // Any status will do, because the driver opens this port last.
  const checkDriver = ({ hostname, address }: Member) =>
    get(dial, address, volumesPort, "/", probeTimeoutMs()).catch(({ message }: Error) => {
      throw new NotReadyError(`the volume driver on ${hostname} is not running: ${message}`, hostname, "volumes");
    });
  await Promise.all(slaves.map(checkDriver));
}

/** Whether a slave accepts any connection. SSH alone would not tell, because existing servers may move or block it. */
export function isReachable(dial: Dial, { hostname, address }: Member): Promise<boolean> {
  const connections = [22, 80, mesosAgentPort, volumesPort].map(async (port) => (await dial(address, port)).destroy());
  return withTimeout(hostname, Promise.any(connections)).then(
    () => true,
    () => false,
  );
}

/** Checks that every Marathon instance knows the leader. */
export function marathonLeader(dial: Dial, core: readonly Member[]): Promise<void> {
  return checkLeader(dial, core, { name: "Marathon", container: "marathon", port: marathonPort, path: "/v2/leader" });
}

/** Checks that every Chronos instance reaches the leader. */
export function chronosLeader(dial: Dial, core: readonly Member[]): Promise<void> {
  return checkLeader(dial, core, {
    name: "Chronos",
    container: "chronos",
    port: chronosPort,
    path: "/v1/scheduler/leader",
  });
}

interface LeaderEndpoint {
  name: string;
  container: string;
  port: number;
  path: string;
}

async function checkLeader(
  dial: Dial,
  core: readonly Member[],
  { name, container, port, path }: LeaderEndpoint,
): Promise<void> {
  await Promise.all(
    core.map(async ({ hostname, address }) => {
      const response = await get(dial, address, port, path, probeTimeoutMs()).catch((error: Error) => error);
      if (response instanceof Error || response.status !== 200) {
        const reason = response instanceof Error ? response.message : `HTTP ${response.status}`;
        throw new NotReadyError(`${name} on ${hostname} has no leader: ${reason}`, hostname, container);
      }
    }),
  );
}

/** Checks that BIND on every core machine resolves one name in the cluster's domain and one in `.mesos`. */
export async function checkDns(dial: Dial, core: readonly Member[], domain: string): Promise<void> {
  const names = [`marathon.${domain}`, "leader.mesos"];
  await Promise.all(
    core.map(async ({ hostname, address }) => {
      for (const name of names) {
        try {
          const query = dns.streamEncode({
            type: "query",
            id: 1,
            flags: dns.RECURSION_DESIRED,
            questions: [{ type: "A", name }],
          });
          const stream = await withTimeout(hostname, dial(address, 53));
          const complete = (received: Buffer) =>
            received.length >= 2 && received.length >= 2 + received.readUInt16BE(0);
          const received = await withTimeout(hostname, exchange(stream, query, complete));
          if (!complete(received) || !dns.streamDecode(received).answers?.length) throw new Error("no address");
        } catch (error) {
          throw new NotReadyError(
            `DNS on ${hostname} does not resolve ${name}: ${(error as Error).message}`,
            hostname,
            "bind",
          );
        }
      }
    }),
  );
}

/** Checks that the load balancer presents the cluster's certificate, and that an ingress proxy behind it is healthy. */
export async function checkLoadBalancer({ address, httpsPort, domain, caCertificate }: PublicEndpoint): Promise<void> {
  const notReady = (problem: string) =>
    new NotReadyError(`the load balancer at https://${address}:${httpsPort} ${problem}`, undefined, "haproxy");
  const { status } = await sendRequest(`https://marathon.${domain}:${httpsPort}${HEALTH_PATH}`, {
    lookup: fixedLookup(address),
    // Without SNI, the proxy presents the cluster's own certificate.
    servername: "",
    ca: caCertificate,
    agent: false,
    timeoutMs: probeTimeoutMs(),
  }).catch((error: Error) => {
    throw notReady(`is not responding: ${error.message}`);
  });
  if (status !== 200) throw notReady(`returned HTTP ${status}`);
}

/** The load balancer's endpoint. */
export interface PublicEndpoint {
  address: string;
  httpsPort: number;
  domain: string;
  caCertificate: string;
}
