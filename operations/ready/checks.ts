import { request } from "node:https";
import type { Duplex } from "node:stream";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { type Dial, get } from "@drover/lib/http/tunnel";
import { chronosPort, marathonPort, mesosMasterPort, zooKeeperPort } from "@drover/lib/ports";
import * as dns from "dns-packet";
import { HEALTH_PATH } from "../../templates/haproxy/settings";

/** A machine as the checks see it. */
export interface Member {
  hostname: string;
  address: string;
}

/** Thrown while something is not as it must be yet. */
export class NotReadyError extends Error {
  constructor(
    message: string,
    /** The machine it is about, when there is one. */
    readonly hostname: string | undefined,
    /** The service whose log tells more. */
    readonly container: string,
  ) {
    super(message);
  }
}

/** Limit of one question in milliseconds: short, since it will be asked again. */
const questionLimitMs = 3_000;

/** @throws Error that names `what` when the work takes longer than it may, by default than one question may */
export function withTimeout<T>(what: string, work: Promise<T>, limitMs = questionLimitMs): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: no answer in ${limitMs / 1000} s`)), limitMs);
  });
  return Promise.race([work, limit]).finally(() => clearTimeout(timer));
}

/** Everything a stream says after a question, until it ends or `enough` says so. */
function ask(stream: Duplex, question: Buffer | string, enough: (got: Buffer) => boolean): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let got = Buffer.alloc(0);
    const done = () => {
      stream.destroy();
      resolve(got);
    };
    stream.on("data", (chunk: Buffer) => {
      got = Buffer.concat([got, chunk]);
      if (enough(got)) done();
    });
    stream.on("end", done);
    stream.on("error", reject);
    stream.write(question);
  });
}

/** What a member of ZooKeeper is: `leader`, `follower`, or `standalone`. @throws Error when it serves nobody */
export async function zooKeeperMode(dial: Dial, { hostname, address }: Member): Promise<string> {
  const stream = await withTimeout(hostname, dial(address, zooKeeperPort));
  const answer = await withTimeout(
    hostname,
    ask(stream, "srvr", () => false),
  );
  const mode = /^Mode: (\w+)/m.exec(String(answer))?.[1];
  if (!mode) throw new Error(String(answer).trim() || "no answer");
  return mode;
}

/** ZooKeeper: every member is up, and each follows a leader or leads. */
export async function zooKeeperQuorum(dial: Dial, core: readonly Member[]): Promise<void> {
  await Promise.all(
    core.map((member) =>
      zooKeeperMode(dial, member).catch((error: Error) => {
        throw new NotReadyError(`ZooKeeper on ${member.hostname}: ${error.message}`, member.hostname, "zookeeper");
      }),
    ),
  );
}

/** Mesos: one master is elected and has its registry. Gives the leader's address. */
export async function electedMaster(dial: Dial, core: readonly Member[]): Promise<Member> {
  const problems: string[] = [];
  for (const member of core) {
    try {
      const { status, body } = await get(dial, member.address, mesosMasterPort, "/metrics/snapshot", questionLimitMs);
      const metrics = status === 200 ? (JSON.parse(body) as Record<string, number>) : {};
      if (metrics["master/elected"] === 1 && metrics["registrar/log/recovered"] === 1) return member;
      problems.push(`${member.hostname} does not lead`);
    } catch (error) {
      problems.push(`${member.hostname}: ${(error as Error).message}`);
    }
  }
  throw new NotReadyError(`no elected Mesos master (${problems.join("; ")})`, core[0]?.hostname, "mesos-master");
}

/**
 * Mesos: all wanted slaves are registered and active: those with a name, and as many as there are to be. Gives all that
 * are, with their address for a name where the program gave them none.
 */
export async function slavesRegistered(
  dial: Dial,
  leader: Member,
  slaves: readonly Member[],
  wanted: number,
): Promise<Member[]> {
  const { status, body } = await get(dial, leader.address, mesosMasterPort, "/slaves", questionLimitMs);
  if (status !== 200)
    throw new NotReadyError(`Mesos on ${leader.hostname} answers ${status}`, leader.hostname, "mesos-master");
  const answer = JSON.parse(body) as { slaves: { hostname: string; active: boolean; deactivated?: boolean }[] };
  // One that was drained for maintenance is there, and keeps nobody waiting.
  const there = answer.slaves.filter(({ active, deactivated }) => active || deactivated);
  const active = new Set(there.map(({ hostname }) => hostname));
  // Agents call themselves by their address, which nothing needs to resolve.
  const missing = slaves.filter(({ address }) => !active.has(address)).map(({ hostname }) => hostname);
  if (missing.length > 0) {
    const shown = missing.slice(0, 5).join(", ") + (missing.length > 5 ? `, … ${missing.length} in all` : "");
    throw new NotReadyError(`slaves not registered yet: ${shown}`, missing[0], "mesos-agent");
  }
  if (active.size < wanted) {
    const log = "mesos-master";
    throw new NotReadyError(`${active.size} of ${wanted} slaves are registered`, leader.hostname, log);
  }
  const names = new Map(slaves.map(({ address, hostname }) => [address, hostname]));
  return [...active].map((address) => ({ address, hostname: names.get(address) ?? address }));
}

/** HAProxy on every slave answers: without it, tasks there reach no other app. */
export async function checkSlaveProxies(dial: Dial, slaves: readonly Member[]): Promise<void> {
  await Promise.all(
    slaves.map(async ({ hostname, address }) => {
      const answer = await get(dial, address, 80, HEALTH_PATH, questionLimitMs).catch((error: Error) => error);
      if (answer instanceof Error || answer.status !== 200) {
        const why = answer instanceof Error ? answer.message : `it answers ${answer.status}`;
        throw new NotReadyError(`the proxy on ${hostname} does not serve: ${why}`, hostname, "haproxy");
      }
    }),
  );
}

/** Marathon: every instance knows the leader. */
export function marathonLeader(dial: Dial, core: readonly Member[]): Promise<void> {
  return leaderKnown(dial, core, { name: "Marathon", container: "marathon", port: marathonPort, path: "/v2/leader" });
}

/** Chronos: every instance reaches the leader. */
export function chronosLeader(dial: Dial, core: readonly Member[]): Promise<void> {
  return leaderKnown(dial, core, {
    name: "Chronos",
    container: "chronos",
    port: chronosPort,
    path: "/v1/scheduler/leader",
  });
}

interface LeaderQuestion {
  name: string;
  container: string;
  port: number;
  path: string;
}

async function leaderKnown(
  dial: Dial,
  core: readonly Member[],
  { name, container, port, path }: LeaderQuestion,
): Promise<void> {
  await Promise.all(
    core.map(async ({ hostname, address }) => {
      const answer = await get(dial, address, port, path, questionLimitMs).catch((error: Error) => error);
      if (answer instanceof Error || answer.status !== 200) {
        const why = answer instanceof Error ? answer.message : `it answers ${answer.status}`;
        throw new NotReadyError(`${name} on ${hostname} has no leader: ${why}`, hostname, container);
      }
    }),
  );
}

/** DNS: every core machine's BIND resolves a name of the cluster's domain and one of Mesos's. */
export async function checkDns(dial: Dial, core: readonly Member[], domain: string): Promise<void> {
  const names = [`marathon.${domain}`, "leader.mesos"];
  await Promise.all(
    core.map(async ({ hostname, address }) => {
      for (const name of names) {
        try {
          const question = dns.streamEncode({
            type: "query",
            id: 1,
            flags: dns.RECURSION_DESIRED,
            questions: [{ type: "A", name }],
          });
          const stream = await withTimeout(hostname, dial(address, 53));
          const complete = (got: Buffer) => got.length >= 2 && got.length >= 2 + got.readUInt16BE(0);
          const got = await withTimeout(hostname, ask(stream, question, complete));
          if (!complete(got) || !dns.streamDecode(got).answers?.length) throw new Error("no address");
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

/** The front door: TLS with the cluster's certificate, and a front proxy behind it that has masters and Marathons. */
export async function checkLoadBalancer(door: FrontDoor): Promise<void> {
  const where = `https://${door.address}:${door.httpsPort}`;
  const status = await new Promise<number>((resolve, reject) => {
    const asked = request(
      {
        host: `marathon.${door.domain}`,
        port: door.httpsPort,
        lookup: fixedLookup(door.address),
        // Whoever names no host in TLS gets the cluster's own certificate.
        servername: "",
        path: HEALTH_PATH,
        ca: door.caCertificate,
        agent: false,
      },
      (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      },
    );
    asked.setTimeout(questionLimitMs, () => asked.destroy(new Error(`no answer in ${questionLimitMs / 1000} s`)));
    asked.on("error", reject);
    asked.end();
  }).catch((error: Error) => {
    throw new NotReadyError(`the front door at ${where} does not answer: ${error.message}`, undefined, "haproxy");
  });
  if (status !== 200) throw new NotReadyError(`the front door at ${where} answers ${status}`, undefined, "haproxy");
}

/** Where the front door is. */
export interface FrontDoor {
  address: string;
  httpsPort: number;
  domain: string;
  caCertificate: string;
}
