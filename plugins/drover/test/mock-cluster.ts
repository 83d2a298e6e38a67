import { createServer, type IncomingMessage } from "node:http";
import { type Duplex, duplexPair } from "node:stream";
import { text } from "node:stream/consumers";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { marathonPort, mesosMasterPort, zooKeeperPort } from "@drover/lib/ports";
import type { SshConnection } from "@drover/lib/ssh/connection";

/** A slave and its persistent volumes. */
export interface MockSlave {
  hostname: string;
  address: string;
  /** Persistence ids. */
  volumes: string[];
  /** What Marathon says of them. Default: `in-use`. */
  status?: InstanceVolumes["status"];
  /** False once Mesos has marked the agent unreachable. No agent ever answers itself. */
  isRegistered: boolean;
  isDeactivated?: boolean;
}

/** What the mock cluster answers. */
export interface MockState {
  slaves: MockSlave[];
  /** Addresses, ports or `address:port` that refuse connections. */
  down?: (string | number)[];
  /** The core size that the ZooKeeper and master containers are configured for. Default 3. */
  coreSize?: number;
  /** Makes it a Marathon without `/v2/persistent-volumes`, which has these tasks and apps. */
  upstreamMarathon?: { tasks: object[]; apps: object[] };
}

type Reply = [status: number, body?: object];

const attributesOf = ({ hostname }: MockSlave) => [{ name: "machine", type: "TEXT", text: { value: hostname } }];

function agentOf(slave: MockSlave): object {
  return {
    agent_info: { id: { value: `${slave.hostname}-agent` }, hostname: slave.address, attributes: attributesOf(slave) },
    active: true,
    deactivated: slave.isDeactivated,
    total_resources: slave.volumes.map((id) => ({ name: "disk", disk: { persistence: { id } } })),
  };
}

function masterReply({ slaves }: MockState, path: string, body: string): Reply {
  if (path === "/metrics/snapshot") return [200, { "master/elected": 1, "registrar/log/recovered": 1 }];
  if (path === "/master/redirect") return [307];
  const named = slaves.find(({ hostname }) => body.includes(`"${hostname}-agent"`));
  if (named && body.includes("ACTIVATE_AGENT")) named.isDeactivated = body.includes("DEACTIVATE_AGENT");
  if (!body.includes("GET_AGENTS")) return [200];
  return [200, { get_agents: { agents: slaves.filter(({ isRegistered }) => isRegistered).map(agentOf) } }];
}

function marathonReply({ slaves, upstreamMarathon }: MockState, path: string): Reply {
  if (path === "/v2/tasks") return [200, { tasks: upstreamMarathon?.tasks ?? [] }];
  if (path.includes("/tasks/")) return [200, {}];
  if (path === "/v2/apps") return [200, { apps: upstreamMarathon?.apps ?? [] }];
  if (path !== "/v2/persistent-volumes" || upstreamMarathon) return [404, { message: "Not Found" }];
  const volumes = slaves
    .filter((slave) => slave.volumes.length > 0)
    .map((slave) => ({
      instanceId: `on-${slave.hostname}`,
      appId: "/shop/db",
      host: slave.address,
      agentId: `${slave.hostname}-agent`,
      attributes: attributesOf(slave),
      persistenceIds: slave.volumes,
      status: slave.status ?? "in-use",
    }));
  return [200, { volumes }];
}

/**
 * Stands in for an SSH connection into a cluster. Its tunnels stay in memory, so no address is ever contacted.
 * @param state read again for every request
 * @param log receives the commands, the bodies of requests, and the paths of deletions
 */
export function mockConnection(state: () => MockState, log: (line: string) => void = () => {}): SshConnection {
  const reply = async (port: number, request: IncomingMessage): Promise<Reply> => {
    const [path = "", body] = [request.url?.split("?")[0], await text(request)];
    if (body) log(body);
    if (request.method === "DELETE") log(`DELETE ${request.url}`);
    if (port === mesosMasterPort) return masterReply(state(), path, body);
    return port === marathonPort ? marathonReply(state(), path) : [200];
  };
  const dial = async (address: string, port: number): Promise<Duplex> => {
    const isDown = state().down?.some((entry) => [address, port, `${address}:${port}`].includes(entry));
    if (isDown) throw new Error(`${address}:${port} refuses connections`);
    const [near, far] = duplexPair();
    if (port === zooKeeperPort) far.once("data", () => far.end("Mode: follower"));
    else {
      createServer(async (request, response) => {
        const [status, body] = await reply(port, request);
        response.writeHead(status).end(body && JSON.stringify(body));
      }).emit("connection", far);
    }
    return near;
  };
  const exec = async (command: string): Promise<string> => {
    log(command);
    if (!command.includes("docker inspect")) return "";
    const size = state().coreSize ?? 3;
    return `MESOS_QUORUM=${(size + 1) / 2}\nZOO_SERVERS=${Array(size).fill("server").join(" ")}`;
  };
  return { dial, exec, onClose() {}, close() {} } as unknown as SshConnection;
}
