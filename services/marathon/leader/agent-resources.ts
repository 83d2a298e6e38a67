import { json } from "node:stream/consumers";
import { basicHeader } from "@drover/lib/credentials";
import { MesosHttpError, postJson } from "@drover/lib/mesos/stream";
import type { Attribute, Resource, Value } from "@drover/lib/mesos/types";

/** Everything that an agent has, including reservations and volumes, whether or not a task uses it. */
export interface AgentResources {
  agentId: string;
  host: string;
  attributes: Attribute[];
  resources: Resource[];
}

interface AgentsResponse {
  get_agents?: {
    agents?: { agent_info: { id: Value; hostname: string; attributes?: Attribute[] }; total_resources?: Resource[] }[];
  };
}

const timeoutMs = 8_000;

/**
 * Queries the master's operator API. Unlike offers, it shows the reservations of roles that Marathon does not use.
 * @param credentials during a rotation, `secret` has several lines, of which the master accepts one
 */
export async function fetchAgentResources(
  masterUrl: string,
  credentials?: { principal: string; secret: string },
): Promise<AgentResources[]> {
  const [password = "", ...others] = credentials?.secret.split("\n") ?? [];
  const headers = credentials ? { Authorization: basicHeader({ user: credentials.principal, password }) } : {};
  try {
    const options = { headers, signal: AbortSignal.timeout(timeoutMs) };
    const { response } = await postJson(new URL("/api/v1", masterUrl).href, { type: "GET_AGENTS" }, options);
    const { agents = [] } = ((await json(response)) as AgentsResponse).get_agents ?? {};
    return agents.map(({ agent_info, total_resources = [] }) => ({
      agentId: agent_info.id.value,
      host: agent_info.hostname,
      attributes: agent_info.attributes ?? [],
      resources: total_resources,
    }));
  } catch (error) {
    const isRejected = error instanceof MesosHttpError && error.status === 401;
    if (!isRejected || !credentials || others.length === 0) throw error;
    return fetchAgentResources(masterUrl, { ...credentials, secret: others.join("\n") });
  }
}
