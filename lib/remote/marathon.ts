import { setTimeout as delay } from "node:timers/promises";
import { get, tunnelRequest } from "../http/tunnel";
import type { MarathonAccess } from "../marathon/client";
import { MarathonClient } from "../marathon/client";
import type { TextResponse } from "../marathon/connection";
import { findLeader } from "../mesos/operator";
import { marathonPort, mesosMasterPort } from "../ports";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import { responseFrom } from "../waits";
import { ClusterLink } from "./link";

const electionTimeoutMs = 30_000;
const requestTimeoutMs = 10_000;
const pollMs = 250;

/** Repeats a request while a new leader loads its state, as after every update of the core. That is safe for any method. */
async function retryDuringElection(send: () => Promise<TextResponse>): Promise<TextResponse> {
  const deadline = Date.now() + machineTimeout(electionTimeoutMs);
  for (;;) {
    const answer = await send();
    // Releases before 0.2.0 say "just been elected".
    if (answer.status !== 503 || !/just (been )?elected/.test(answer.body) || Date.now() > deadline) return answer;
    await delay(pollMs);
  }
}

/**
 * Connects to Marathon through an SSH tunnel, on first use. Every instance proxies to the leader. Close its link when done.
 * @param routes the machines to tunnel through, if they can change meanwhile
 */
export function connectToMarathon(
  core: readonly SshTarget[],
  routes?: () => readonly SshTarget[],
): MarathonAccess & { link: ClusterLink } {
  const link = new ClusterLink(routes ?? core);
  const timeoutMs = machineTimeout(requestTimeoutMs);
  const marathon = new MarathonClient({
    timeoutMs,
    urls: core.map(({ address }) => `http://${address}:${marathonPort}`),
    exchange({ hostname, pathname, search }, { method, body }) {
      const request = {
        method,
        path: pathname + search,
        body: body === undefined ? undefined : JSON.stringify(body),
        timeoutMs,
      };
      const send = () => tunnelRequest(link.dial, hostname, marathonPort, request);
      return responseFrom("Marathon", retryDuringElection(send));
    },
  });
  const machineName = (address: string) => core.find((machine) => machine.address === address)?.hostname ?? address;
  const readRoles = async () => {
    const { address } = await findLeader(link.dial, core);
    return JSON.parse((await get(link.dial, address, mesosMasterPort, "/roles", timeoutMs)).body);
  };
  return { marathon, link, machineName, readRoles };
}

/** Connects to Marathon for as long as `work` takes. */
export async function withMarathon<T>(
  core: readonly SshTarget[],
  work: (access: MarathonAccess) => Promise<T>,
  routes?: () => readonly SshTarget[],
): Promise<T> {
  const cluster = connectToMarathon(core, routes);
  try {
    return await work(cluster);
  } finally {
    cluster.link.close();
  }
}
