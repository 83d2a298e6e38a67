import { connect } from "node:net";
import type { Dial } from "@drover/lib/http/tunnel";
import { visitorCredentials } from "../credentials";
import { type Agent, slaveRow } from "../live/slaves-watch";
import type { ServiceClient } from "../service-client";

export interface AgentLocation {
  id: string;
  /** The slave's name, such as `slave-000`. */
  name: string;
  /** The agent's host name in Mesos. `dial` accepts it. */
  hostname: string;
  address: string;
  port: number;
}

/** The registered agents, and how to connect to them. */
export interface Agents {
  registered: readonly AgentLocation[];
  /** The agents that are connected to the master. */
  active: readonly AgentLocation[];
  dial: Dial;
  machineName(address: string): string;
}

/** Takes the address from the libprocess id, such as `slave(1)@10.77.0.20:5051`. */
function locate(agent: Agent): AgentLocation {
  const [, address = agent.hostname, port = agent.port] = /@(.+):(\d+)$/.exec(agent.pid) ?? [];
  return { id: agent.id, name: slaveRow(agent).name, hostname: agent.hostname, address, port: Number(port) };
}

/** Queries the master for the agents. */
export async function findAgents(mesos: ServiceClient): Promise<Agents> {
  const { slaves } = await mesos.json<{ slaves: Agent[] }>("/state-summary");
  const byHostname = new Map(slaves.map((agent) => [agent.hostname, locate(agent)]));
  const dial: Dial = async (host, port) =>
    connect({ host: byHostname.get(host)?.address ?? host, port: byHostname.get(host)?.port ?? port });
  dial.credentialsFor = async () => visitorCredentials();
  return {
    registered: slaves.map(locate),
    // Mesos reports a deactivated agent as inactive, although it still runs tasks and serves their files.
    active: slaves.filter(({ active, deactivated }) => active || deactivated).map(locate),
    dial,
    machineName: (host) => byHostname.get(host)?.name ?? host,
  };
}
