import { existsSync, readFileSync } from "node:fs";
import { version } from "../../package.json";
import { Cluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { type Login, sshTarget } from "../cluster/ssh-targets";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { configFile, type Outputs, pulumi, stackEnvironment } from "../pulumi/stack";
import { updateLog } from "../pulumi/update";
import { statusReport } from "../status/report";
import type { Diagnostics } from "./diagnostics";
import { collectFromMachine } from "./machine";
import { collectFromServices } from "./services";

/** After this time in milliseconds nothing more is asked of machines. */
export const limitMs = 60_000;

/** What one look at this computer may take, in milliseconds. */
const localLimitMs = 10_000;

/** The most slaves that are asked: of two hundred, those that are not well tell enough. */
const mostSlaves = 12;

/** Which versions are at work on this computer, what the cluster is to be, and what of it is here. */
export async function collectFromHost(stack: string, notes: Diagnostics): Promise<void> {
  const commands = {
    "here/clone.txt": ["git", "-C", root, "log", "-1", "--format=%H %cI"],
    "here/docker.txt": ["docker", "version"],
    "here/system.txt": ["uname", "-a"],
    "here/containers.txt": ["docker", "ps", "--all", "--filter", `label=drover.stack=${stack}`],
  };
  const looks = Object.entries(commands).map(([file, [command = "", ...args]]) =>
    notes.collect(file, localLimitMs, () => exec(command, args, { limitMs: localLimitMs })),
  );
  const log = updateLog(stack);
  const drover = `drover ${version}, Node.js ${process.versions.node}\n`;
  await Promise.all([
    ...looks,
    notes.collect("here/pulumi.txt", localLimitMs, () => pulumi(["version"])),
    notes.collect("here/drover.txt", localLimitMs, async () => drover),
    notes.collect("here/environment.yaml", localLimitMs, async () => readFileSync(configFile(stack), "utf8")),
    existsSync(log) && notes.collect("here/update.log", localLimitMs, async () => readFileSync(log, "utf8")),
  ]);
}

/** The slaves to ask: those first that Mesos does not have. */
async function slavesToAsk(cluster: Cluster): Promise<Login[]> {
  const registered = await slaveLogins(cluster).catch((): Login[] => []);
  const there = new Set(registered.map(({ address }) => address));
  const away = cluster.outputs.machines.filter(({ role, address }) => role === "slave" && !there.has(address));
  return [...away, ...registered];
}

export async function collectFromCluster(stack: string, outputs: Outputs, notes: Diagnostics): Promise<void> {
  const cluster = new Cluster(stack, outputs);
  const until = Date.now() + limitMs;
  const ask = (role: string) => (login: Login) =>
    collectFromMachine(role, sshTarget(stack, outputs, login), notes, until);
  try {
    const slaves = await slavesToAsk(cluster);
    const rest = slaves.splice(mostSlaves).map(({ hostname }) => hostname);
    if (rest.length > 0) notes.addMissing("slaves", new Error(`not asked: ${rest.join(", ")}`));
    await Promise.all([
      notes.collect("status.json", limitMs, async () => JSON.stringify(await statusReport(stack, outputs), null, 2)),
      collectFromServices(cluster, stackEnvironment(stack), notes),
      ...outputs.machines.filter(({ role }) => role === "core").map(ask("core")),
      ...slaves.map(ask("slave")),
    ]);
  } finally {
    cluster.close();
  }
}
