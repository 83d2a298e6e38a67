import { connect } from "node:net";
import type { Dial } from "@drover/lib/http/tunnel";
import type { Instances } from "../instances";
import { type Agent, slaveRow } from "../live/slaves-watch";
import { visitorCredentials } from "../own-credentials";

export interface Place {
  /** Mesos' id of the agent. */
  id: string;
  name: string;
  /** What Mesos calls its machine, and `dial` knows. */
  hostname: string;
  address: string;
  port: number;
}

/** The slaves' names, and ways to their agents. */
export interface Agents {
  /** Those that answer. */
  active: readonly Place[];
  dial: Dial;
  machineName(address: string): string;
}

/** Where a `libprocess` id such as `slave(1)@10.77.0.20:5051` is. */
function placeOf(agent: Agent): Place {
  const [, address = agent.hostname, port = agent.port] = /@(.+):(\d+)$/.exec(agent.pid) ?? [];
  return { id: agent.id, name: slaveRow(agent).name, hostname: agent.hostname, address, port: Number(port) };
}

/** Asks the master where the agents are. */
export async function findAgents(mesos: Instances): Promise<Agents> {
  const { slaves } = await mesos.json<{ slaves: Agent[] }>("/state-summary");
  const places = new Map(slaves.map((agent) => [agent.hostname, placeOf(agent)]));
  const dial: Dial = async (host, port) =>
    connect({ host: places.get(host)?.address ?? host, port: places.get(host)?.port ?? port });
  dial.credentialsFor = async () => visitorCredentials();
  return {
    active: slaves.filter(({ active }) => active).map(placeOf),
    dial,
    machineName: (host) => places.get(host)?.name ?? host,
  };
}
