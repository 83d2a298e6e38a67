import type { Dial } from "@drover/lib/http/tunnel";
import { withDeadline } from "@drover/lib/poll";
import { credentialsAt, readKeyring } from "@drover/lib/remote/keyring";
import { sharedVolume } from "@drover/lib/shared-volume";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { type BrickHeal, parseHeal } from "../../operations/gluster/parse";
import { zooKeeperMode } from "../../operations/ready/checks";
import { patchLevelLabel } from "../images/patch-level";
import { rebootCheck } from "../patch/reboot-check";
import type { Finding } from "../terminal/format";
import { configurationsCommand } from "./configurations";
import { type EdgeState, edgeState } from "./edge";
import { type PatchState, parsePatchState } from "./patches";
import { parseVitals, type Vitals, vitalsCommand } from "./vitals";

/** A core machine's state. An unreachable one has only `hostname` and `problem`. */
export interface CoreMachine {
  hostname: string;
  /** Why the machine is unreachable. */
  problem?: string;
  /** `leader`, `follower` or `standalone`; undefined if ZooKeeper is not serving. */
  zooKeeper?: string;
  /** Stopped and unhealthy containers: "chronos: Exited (137) 5 minutes ago". */
  failing?: string[];
  /** The route controller's state; undefined if it does not respond. */
  edge?: EdgeState;
  vitals?: Vitals;
  patches?: PatchState;
  /** The output of `configurationsCommand`. */
  configurations?: string;
}

const columns = [".Names", ".State", ".Status", '.Label "drover.service"', `.Label "${patchLevelLabel}"`];
const listContainers = `docker ps --all --format '${columns.map((column) => `{{${column}}}`).join("\t")}'`;

const rowsOf = (list: string): string[][] => list.split("\n").map((line) => line.split("\t"));

/** The stopped and unhealthy containers in the output of `listContainers`. */
export function failingContainers(list: string): string[] {
  return rowsOf(list)
    .filter(([name, state, status]) => name && (state !== "running" || status?.includes("(unhealthy)")))
    .map(([name, , status]) => `${name}: ${status}`);
}

/** The patch levels of the started core services in the output of `listContainers`. */
export function serviceLevels(list: string): string[] {
  const started = ["running", "restarting", "paused"];
  return rowsOf(list).flatMap(
    ([, state = "", , service, level]) => (started.includes(state) && service && level) || [],
  );
}

/** The checks get their own timeout, because a slow login would leave them none. A machine that logs in is reachable. */
async function checkMachine(
  hostname: string,
  connecting: Promise<SshConnection>,
  timeoutMs: number,
): Promise<CoreMachine> {
  const connection = await connecting.catch((error: Error) => error);
  if (connection instanceof Error) return { hostname, problem: connection.message };
  const { address } = connection.target;
  const dial: Dial = (...to) => connection.dial(...to);
  dial.credentialsFor = async (port) => credentialsAt(port, await readKeyring(connection));
  const startedAt = Date.now();
  const inTime = <T>(check: Promise<T>) => withDeadline(check, timeoutMs, new Error()).catch(() => undefined);
  const unanswered: string[] = [];
  const missing = (what: string) => (error: Error) => {
    const reason = /timed out after .*$/.exec(error.message)?.[0] ?? `failed: ${error.message}`;
    unanswered.push(`is reachable, but reading its ${what} ${reason}`);
    return undefined;
  };
  const [zooKeeper, edge, list = "", vitals, reboot, configurations] = await Promise.all([
    inTime(zooKeeperMode(dial, { hostname, address }, timeoutMs)),
    inTime(edgeState(dial, address, timeoutMs)),
    connection.exec(listContainers, timeoutMs).catch(missing("containers")),
    connection
      .exec(vitalsCommand, timeoutMs)
      .then((printed) => parseVitals(printed, startedAt, Date.now()))
      .catch(missing("disks and clock")),
    connection.exec(rebootCheck, timeoutMs).catch(() => undefined),
    connection.exec(configurationsCommand, timeoutMs).catch(() => undefined),
  ]);
  const patches = reboot === undefined ? undefined : parsePatchState([...serviceLevels(list), reboot].join("\n"));
  const failing = [...failingContainers(list), ...unanswered];
  return { hostname, zooKeeper, edge, vitals, patches, configurations, failing };
}

/**
 * Checks all core machines concurrently, and the shared volume through the first that responds.
 * @param checkInside further checks through that machine, which saves them a login
 */
export async function checkCoreMachines<Inside>(
  core: readonly SshTarget[],
  isReplicated: boolean,
  timeoutMs: number,
  checkInside: (connection: Promise<SshConnection>) => Promise<Inside>,
): Promise<{ machines: CoreMachine[]; volume: BrickHeal[] | Error | undefined; inside: Inside }> {
  const connections = core.map((target) => SshConnection.connect(target, timeoutMs));
  const first = Promise.any(connections).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
  const summary = `sudo gluster --mode=script volume heal ${sharedVolume.name} info summary`;
  const volume = isReplicated
    ? first
        .then((connection) => connection.exec(summary, timeoutMs))
        .then(parseHeal)
        .catch(() => new Error(`gluster did not report its state within ${timeoutMs / 1000} s`))
    : undefined;
  const inside = checkInside(first);
  try {
    const checks = core.map(({ hostname }, i) =>
      checkMachine(hostname, connections[i] as Promise<SshConnection>, timeoutMs),
    );
    return { machines: await Promise.all(checks), volume: await volume, inside: await inside };
  } finally {
    for (const connecting of connections) {
      connecting.then(
        (connection) => connection.close(),
        () => {},
      );
    }
  }
}

/** The findings for the core machines, their services and ZooKeeper. */
export function coreFindings(machines: readonly CoreMachine[]): Finding[] {
  const offline = machines.filter(({ problem }) => problem !== undefined);
  const reachable = machines.length - offline.length;
  const failing = machines.flatMap(({ hostname, failing = [] }) => failing.map((service) => `${hostname} ${service}`));
  const serving = machines.filter(({ zooKeeper }) => zooKeeper !== undefined);
  const leader = machines.find(({ zooKeeper }) => zooKeeper === "leader" || zooKeeper === "standalone");
  const members = `${serving.length} of ${machines.length} members serving`;
  return [
    {
      what: "core machines",
      ok: offline.length === 0,
      text: [`${reachable} of ${machines.length} reachable`, ...offline.map(({ problem }) => problem)].join("; "),
    },
    ...(reachable > 0
      ? [{ what: "core services", ok: failing.length === 0, text: failing.join("; ") || "all running" }]
      : []),
    {
      what: "zookeeper",
      ok: serving.length === machines.length,
      text: `${members}, ${leader ? `leader ${leader.hostname}` : "no known leader"}`,
    },
  ];
}

/** @param nameOf gives the name of the machine with an address */
export function volumeFinding(volume: readonly BrickHeal[] | Error, nameOf: (address: string) => string): Finding {
  const what = "shared volume";
  if (volume instanceof Error) return { what, ok: false, text: volume.message };
  const offline = volume.filter(({ connected }) => !connected).map(({ brick }) => nameOf(brick.split(":")[0] ?? ""));
  const pending = Math.max(0, ...volume.map((brick) => brick.pending));
  const split = Math.max(0, ...volume.map(({ splitBrain }) => splitBrain));
  const problems = [
    ...(offline.length > 0 ? [`replica offline on ${offline.join(", ")}`] : []),
    ...(pending > 0 ? [`${pending} entries pending heal`] : []),
    ...(split > 0 ? [`${split} files in split-brain`] : []),
  ];
  return {
    what,
    ok: volume.length > 0 && problems.length === 0,
    text: problems.join("; ") || `${volume.length} replicas in sync`,
  };
}
