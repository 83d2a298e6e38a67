import { createSocket, type Socket } from "node:dgram";
import type { AppRequest } from "@drover/lib/marathon/types";
import { mesosDnsPort } from "@drover/lib/ports";
import { type DecodedPacket, decode, encode } from "dns-packet";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { exec, tryExec } from "../cli/host/exec";
import { installPackages } from "../cli/host/packages";
import { execAsRoot } from "../cli/host/root";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { until } from "./until";

const app = { id: "/bench-dns", cpus: 0.05, mem: 16, cmd: "exec sleep 1000" };
const appName = "bench-dns.marathon.mesos";
const moves = 20;

const load = { perSecond: 10_000, seconds: 4, rounds: 3, sockets: 8 };
const p99TargetMs = 5;
/** A slower response counts as lost. */
const answerTimeoutMs = 1_000;

function question(name: string): Buffer {
  return encode({ type: "query", id: 0, flags: 0x100, questions: [{ name, type: "A" }] });
}

function openSocket(server: string): Promise<Socket> {
  const socket = createSocket("udp4");
  return new Promise((resolve) => socket.connect(53, server, () => resolve(socket)));
}

/** The addresses that a name resolves to. Empty if the query fails. */
async function addressesOf(server: string, name: string): Promise<string[]> {
  const socket = await openSocket(server);
  try {
    return await new Promise((resolve) => {
      setTimeout(() => resolve([]), answerTimeoutMs).unref();
      socket.once("message", (message) => {
        const { answers = [] }: DecodedPacket = decode(message);
        resolve(answers.flatMap((answer) => (answer.type === "A" ? [answer.data] : [])));
      });
      socket.send(question(name));
    });
  } finally {
    socket.close();
  }
}

/** The Unix time in milliseconds at which a condition first held. */
const whenTrue = (what: string, isTrue: () => Promise<boolean>) =>
  until(what, async () => ((await isTrue()) ? Date.now() : undefined));

interface Tasks {
  tasks: { name: string; statuses: { state: string; timestamp: number }[] }[];
}

/** When an executor first reported this state. Marathon reports a task as ended earlier, while proxies drain it. */
function firstStatusMs(cluster: RunningCluster, state: RegExp, sinceMs: number): Promise<number> {
  return until(`a status ${state}`, async () => {
    const { tasks } = await cluster.request<Tasks>("mesos", "/tasks");
    const statuses = tasks.flatMap(({ name, statuses }) => (`/${name}` === app.id ? statuses : []));
    const times = statuses.filter((status) => state.test(status.state)).map(({ timestamp }) => timestamp * 1000);
    return times.sort((a, b) => a - b).find((ms) => ms > sinceMs);
  });
}

/** Moves a task between two slaves repeatedly, and measures how long BIND takes to follow. */
async function staleness(cluster: RunningCluster, server: string): Promise<Measured[]> {
  const { marathon, outputs } = cluster;
  const slaves = outputs.machines.filter(({ role }) => role === "slave").map(({ address }) => address);
  if (slaves.length < 2) throw new Error("a task needs two slaves to move: set drover:slaves");
  const at = (slave = ""): AppRequest & { id: string } => ({ ...app, constraints: [["hostname", "CLUSTER", slave]] });
  const found: number[] = [];
  const gone: number[] = [];
  await marathon.createApp(at(slaves[1]));
  try {
    await whenTrue("the first task's name", async () => (await addressesOf(server, appName)).length > 0);
    for (let move = 0; move < moves; move++) {
      const [next = "", former = ""] = move % 2 === 0 ? slaves : [slaves[1], slaves[0]];
      const sinceMs = Date.now();
      await marathon.putApp(app.id, at(next));
      const [isFound, isGone] = await Promise.all([
        whenTrue("its address", async () => (await addressesOf(server, appName)).includes(next)),
        whenTrue("its address's end", async () => !(await addressesOf(server, appName)).includes(former)),
      ]);
      found.push(isFound - (await firstStatusMs(cluster, /RUNNING/, sinceMs)));
      gone.push(isGone - (await firstStatusMs(cluster, /KILL/, sinceMs)));
      await whenTrue("the deployment's end", async () => (await marathon.deployments()).length === 0);
    }
  } finally {
    await marathon.deleteApp(app.id);
  }
  const row = (what: string, times: number[]): Measured => {
    return { what: `${what}, slowest of ${moves}`, unit: "s", drover: Math.max(0, ...times) / 1000, limit: 2 };
  };
  return [row("task started until its name resolves", found), row("task stopped until its name is removed", gone)];
}

/** A server, and the names that it is queried for. */
interface Target {
  title: string;
  port: number;
  names: readonly string[];
}

/** The latency of each successful query, and how long sending all queries took. */
interface Sample {
  timesMs: number[];
  seconds: number;
}

/**
 * Runs dnsperf, which shares the host with the servers. It has priority and large socket buffers, and writes to memory.
 * Otherwise its own delays would count as latency.
 */
const dnsperfScript = `
  work=$(mktemp -d -p /dev/shm); trap 'rm -r "$work"' EXIT; cat >"$work/in"
  nice -n -20 dnsperf -v -b 4096 -d "$work/in" "$@" >"$work/out"
  cat "$work/out"`;

/** Sends queries at a steady rate from the network namespace of process `clientPid`. */
async function sendLoad(clientPid: string, server: string, { port, names }: Target, seconds: number): Promise<Sample> {
  const { perSecond, sockets } = load;
  const input = Array.from({ length: perSecond * seconds }, (_, n) => `${names[n % names.length]} A\n`).join("");
  const options = `-s ${server} -p ${port} -Q ${perSecond} -q ${perSecond} -c ${sockets} -t ${answerTimeoutMs / 1000}`;
  const command = ["--target", clientPid, "--net", "sh", "-ec", dnsperfScript, "sh", ...options.split(" ")];
  const printed = await execAsRoot("nsenter", command, { input, timeoutMs: 60_000 });
  return {
    timesMs: [...printed.matchAll(/^> NOERROR .* ([\d.]+)$/gm)].map(([, time]) => Number(time) * 1000),
    seconds: Number(/Run time \(s\): +([\d.]+)/.exec(printed)?.[1]),
  };
}

/** Measures BIND and mesos-dns under the same load, in turns, because the host's speed varies. */
async function answerTimes({ outputs }: RunningCluster, server: string): Promise<Measured[]> {
  if (!(await tryExec("sh", ["-c", "command -v dnsperf"]))) await installPackages("dnsperf", ["dnsperf"], "only these");
  // Only core machines may query mesos-dns. From another machine, the host's bridge would take much of the CPU time.
  const client = outputs.machines.find(({ address }) => address === server)?.instance ?? "";
  const clientPid = (await exec("docker", ["inspect", "-f", "{{.State.Pid}}", client], { timeoutMs: 10_000 })).trim();
  const { hostname } = new URL(outputs.endpoints.frontDoor ?? "");
  const mesosNames = ["leader.mesos", "slave.mesos"];
  const targets: Target[] = [
    { title: "BIND", port: 53, names: [hostname, `marathon.${hostname}`] },
    { title: "mesos-dns", port: mesosDnsPort, names: mesosNames },
    { title: "mesos-dns through BIND", port: 53, names: mesosNames },
  ];
  const runs = targets.map((target) => ({ target, samples: [] as Sample[] }));
  // A warm-up, in which V8 compiles the hot code.
  for (const target of targets) await sendLoad(clientPid, server, target, 1);
  for (let round = 0; round < load.rounds; round++) {
    for (const { target, samples } of runs) samples.push(await sendLoad(clientPid, server, target, load.seconds));
  }
  const results = runs.map(({ target, samples }) => ({ title: target.title, ...summarize(samples) }));
  const [bind] = results;
  const limit = Math.max(p99TargetMs, 2 * (bind?.p99Ms ?? 0));
  return results.flatMap(({ title, perSecond, p99Ms, lost }, index): Measured[] => [
    { what: `${title}: queries per second`, unit: "requests", drover: perSecond },
    { what: `${title}: p99 latency`, unit: "ms", drover: p99Ms, ...(index > 0 && { limit }) },
    { what: `${title}: lost queries`, unit: "requests", drover: lost, limit: 0 },
  ]);
}

/** Lost queries count as the slowest. */
function summarize(samples: readonly Sample[]) {
  const sent = load.perSecond * load.seconds * samples.length;
  const timesMs = samples.flatMap((sample) => sample.timesMs).sort((a, b) => a - b);
  return {
    perSecond: sent / samples.reduce((sum, { seconds }) => sum + seconds, 0),
    p99Ms: timesMs[Math.ceil(sent * 0.99) - 1] ?? Number.NaN,
    lost: sent - timesMs.length,
  };
}

/** Measures DNS propagation and query latency on the running cluster `local`. */
export function dns(): Promise<number> {
  return withCluster("local", async (cluster) => {
    const [server = ""] = cluster.outputs.dnsServers;
    const rows = [
      // Runs first: removing an app reloads five proxies, which share their cores with BIND here.
      ...(await answerTimes(cluster, server)),
      ...(await staleness(cluster, server)),
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
