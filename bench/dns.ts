import { createSocket, type Socket } from "node:dgram";
import type { AppRequest } from "@drover/lib/marathon/types";
import { type DecodedPacket, decode, encode } from "dns-packet";
import { type Cluster, withCluster } from "../cli/cluster/cluster";
import { exec, tryExec } from "../cli/host/exec";
import { installPackages } from "../cli/host/packages";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { until } from "./until";

const app = { id: "/bench-dns", cpus: 0.05, mem: 16, cmd: "exec sleep 1000" };
const appName = "bench-dns.marathon.mesos";
const moves = 20;

const load = { perSecond: 10_000, seconds: 10, sockets: 8 };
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
function firstStatusMs(cluster: Cluster, state: RegExp, sinceMs: number): Promise<number> {
  return until(`a status ${state}`, async () => {
    const { tasks } = await cluster.request<Tasks>("mesos", "/tasks");
    const statuses = tasks.flatMap(({ name, statuses }) => (`/${name}` === app.id ? statuses : []));
    const times = statuses.filter((status) => state.test(status.state)).map(({ timestamp }) => timestamp * 1000);
    return times.sort((a, b) => a - b).find((ms) => ms > sinceMs);
  });
}

/** Moves a task between two slaves repeatedly, and measures how long BIND takes to follow. */
async function staleness(cluster: Cluster, server: string): Promise<Measured[]> {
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

/** Sends queries at a steady rate with dnsperf. */
async function answerTimes(server: string, names: readonly string[]): Promise<Measured[]> {
  if (!(await tryExec("sh", ["-c", "command -v dnsperf"]))) await installPackages("dnsperf", ["dnsperf"], "only these");
  const all = load.perSecond * load.seconds;
  const input = Array.from({ length: all }, (_, n) => `${names[n % names.length]} A\n`).join("");
  const options = [
    "-s",
    server,
    "-Q",
    load.perSecond,
    "-q",
    load.perSecond,
    "-c",
    load.sockets,
    "-t",
    answerTimeoutMs / 1000,
  ];
  // Uses files, so that this process stays idle meanwhile.
  const script = 'f=$(mktemp); cat >"$f"; dnsperf -v -d "$f" "$@" >"$f.out"; cat "$f.out"; rm "$f" "$f.out"';
  const printed = await exec("sh", ["-ec", script, "sh", ...options.map(String)], { input, timeoutMs: 60_000 });
  const times = [...printed.matchAll(/^> NOERROR .* ([\d.]+)$/gm)].map(([, time]) => Number(time) * 1000);
  const seconds = Number(/Run time \(s\): +([\d.]+)/.exec(printed)?.[1]);
  const slow = times.sort((a, b) => a - b)[Math.ceil(all * 0.99) - 1] ?? Number.NaN;
  return [
    { what: "load: queries per second", unit: "requests", drover: all / seconds },
    { what: "load: p99 latency", unit: "ms", drover: slow, limit: 5 },
    { what: "load: lost queries", unit: "requests", drover: all - times.length, limit: 0 },
  ];
}

/** Measures DNS propagation and query latency on the running cluster `local`. */
export function dns(): Promise<number> {
  return withCluster("local", async (cluster) => {
    const [server = ""] = cluster.outputs.dnsServers;
    const { hostname } = new URL(cluster.outputs.endpoints.frontDoor ?? "");
    const rows = [
      // Runs first: removing an app reloads five proxies, which share their cores with BIND here.
      ...(await answerTimes(server, ["leader.mesos", hostname, `marathon.${hostname}`, "slave.mesos"])),
      ...(await staleness(cluster, server)),
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
