import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { httpRequest } from "../service-client";

/** A member is down after two such timeouts in a row. */
const timeoutMs = 2_000;

/** Checks one member of a service. `leader` is the leader's address, if this member reports it. */
export type Probe = (member: URL) => Promise<{ answers: boolean; leader?: string }>;

const tryTwice = <T>(attempt: () => Promise<T>) =>
  attempt()
    .catch(attempt)
    .catch(() => undefined);

const get = (url: URL) => tryTwice(() => httpRequest(url, { timeoutMs }));

/**
 * @param alivePath served by every instance itself
 * @param leaderPath returns 200 only on the leader, or returns the leader's `host:port` on every instance
 */
export function leaderProbe(alivePath: string, leaderPath: string): Probe {
  return async (member) => {
    const [alive, election] = await Promise.all([get(new URL(alivePath, member)), get(new URL(leaderPath, member))]);
    const answers = alive !== undefined;
    if (election?.status !== 200) return { answers };
    const { leader = member.hostname } = JSON.parse(election.body) as { leader?: string };
    return { answers, leader: leader.replace(/:\d+$/, "") };
  };
}

/** Accepts any status. A proxy also reports unhealthy when Mesos or Marathon is down, which their own probes cover. */
export function livenessProbe(path: string): Probe {
  return async (member) => ({ answers: (await get(new URL(path, member))) !== undefined });
}

/** A member without a quorum reports no mode and serves no clients, so it counts as down. */
export const zooKeeperProbe: Probe = async ({ hostname, port }) => {
  const response = await tryTwice(() => {
    const socket = connect({ host: hostname, port: Number(port), signal: AbortSignal.timeout(timeoutMs) });
    socket.write("srvr");
    return text(socket);
  });
  const mode = /^Mode: (\w+)/m.exec(response ?? "")?.[1];
  return { answers: mode !== undefined, leader: mode === "leader" || mode === "standalone" ? hostname : undefined };
};
