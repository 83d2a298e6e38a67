import type { Dial } from "@drover/lib/http/tunnel";
import { sharedVolume } from "@drover/lib/shared-volume";
import { type BrickHeal, parseHeal } from "../../operations/gluster/parse";
import { zooKeeperMode } from "../../operations/ready/checks";
import { credentialsAt, readKeyring } from "../../operations/ready/keyring";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import type { Finding } from "../terminal/format";
import { type EdgeState, edgeState } from "./edge";
import { askForVitals, parseVitals, type Vitals } from "./vitals";

/** What a core machine says of itself; only the first two when it cannot be reached. */
export interface CoreMachine {
  hostname: string;
  /** Why it does not answer. */
  problem?: string;
  /** `leader`, `follower`, `standalone`; undefined when ZooKeeper serves nobody there. */
  zooKeeper?: string;
  /** Containers that do not run, or are not healthy, in Docker's words: "chronos: Exited (137) 5 minutes ago". */
  failing?: string[];
  /** What its front proxy's edge tells; undefined when it does not answer. */
  edge?: EdgeState;
  vitals?: Vitals;
}

/** Name, state and words of each container, one a line. */
const listContainers = "docker ps --all --format '{{.Names}}\t{{.State}}\t{{.Status}}'";

/** Containers that are not as they are to be, out of Docker's list. */
export function failingContainers(list: string): string[] {
  return list
    .split("\n")
    .map((line) => line.split("\t"))
    .filter(([name, state, status]) => name && (state !== "running" || status?.includes("(unhealthy)")))
    .map(([name, , status]) => `${name}: ${status}`);
}

async function lookAt(hostname: string, connecting: Promise<SshConnection>, until: number): Promise<CoreMachine> {
  try {
    const connection = await connecting;
    const { address } = connection.target;
    const dial: Dial = (...to) => connection.dial(...to);
    dial.credentialsFor = async (port) => credentialsAt(port, await readKeyring(connection));
    const asked = Date.now();
    const [zooKeeper, edge, list, vitals] = await Promise.all([
      zooKeeperMode(dial, { hostname, address }).catch(() => undefined),
      edgeState(dial, address, until - Date.now()).catch(() => undefined),
      connection.exec(listContainers, until - Date.now()),
      connection.exec(askForVitals, until - asked).then((printed) => parseVitals(printed, asked, Date.now())),
    ]);
    return { hostname, zooKeeper, edge, vitals, failing: failingContainers(list) };
  } catch (error) {
    return { hostname, problem: (error as Error).message };
  }
}

/**
 * Looks at all core machines at once, and at the shared volume from whichever answers first.
 * @param hasCopies whether there is one with copies on several machines
 */
export async function lookAtCore(
  core: readonly SshTarget[],
  hasCopies: boolean,
  limitMs: number,
): Promise<{ machines: CoreMachine[]; volume: BrickHeal[] | Error | undefined }> {
  const until = Date.now() + limitMs;
  const connections = core.map((target) => SshConnection.connect(target, limitMs));
  const summary = `sudo gluster --mode=script volume heal ${sharedVolume.name} info summary`;
  const volume = hasCopies
    ? Promise.any(connections)
        .then((connection) => connection.exec(summary, until - Date.now()))
        .then(parseHeal)
        .catch(() => new Error(`gluster has not told its state in ${limitMs / 1000} s`))
    : undefined;
  try {
    const looks = core.map(({ hostname }, i) => lookAt(hostname, connections[i] as Promise<SshConnection>, until));
    return { machines: await Promise.all(looks), volume: await volume };
  } finally {
    for (const connecting of connections) {
      connecting.then(
        (connection) => connection.close(),
        () => {},
      );
    }
  }
}

/** What there is to say of the core machines, their services and ZooKeeper. */
export function coreFindings(machines: readonly CoreMachine[]): Finding[] {
  const away = machines.filter(({ problem }) => problem !== undefined);
  const answering = machines.length - away.length;
  const failing = machines.flatMap(({ hostname, failing = [] }) => failing.map((service) => `${hostname} ${service}`));
  const serving = machines.filter(({ zooKeeper }) => zooKeeper !== undefined);
  const leader = machines.find(({ zooKeeper }) => zooKeeper === "leader" || zooKeeper === "standalone");
  const members = `${serving.length} of ${machines.length} members serve`;
  return [
    {
      what: "core machines",
      ok: away.length === 0,
      text: [`${answering} of ${machines.length} answer`, ...away.map(({ problem }) => problem)].join("; "),
    },
    ...(answering > 0
      ? [{ what: "core services", ok: failing.length === 0, text: failing.join("; ") || "all run" }]
      : []),
    {
      what: "zookeeper",
      ok: serving.length === machines.length,
      text: `${members}, ${leader ? `${leader.hostname} leads` : "none is seen to lead"}`,
    },
  ];
}

/**
 * What there is to say of the shared volume.
 * @param nameOf the name of the machine with an address
 */
export function volumeFinding(volume: readonly BrickHeal[] | Error, nameOf: (address: string) => string): Finding {
  const what = "shared volume";
  if (volume instanceof Error) return { what, ok: false, text: volume.message };
  const away = volume.filter(({ connected }) => !connected).map(({ brick }) => nameOf(brick.split(":")[0] ?? ""));
  const pending = Math.max(0, ...volume.map((brick) => brick.pending));
  const split = Math.max(0, ...volume.map(({ splitBrain }) => splitBrain));
  const problems = [
    ...(away.length > 0 ? [`no copy on ${away.join(", ")}`] : []),
    ...(pending > 0 ? [`${pending} entries are to be healed`] : []),
    ...(split > 0 ? [`${split} files differ and none is right for sure`] : []),
  ];
  return {
    what,
    ok: volume.length > 0 && problems.length === 0,
    text: problems.join("; ") || `${volume.length} copies, all the same`,
  };
}
