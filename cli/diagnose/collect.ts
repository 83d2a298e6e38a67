import { existsSync, readFileSync } from "node:fs";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { version } from "../../package.json";
import { RunningCluster } from "../cluster/cluster";
import { slaveLogins } from "../cluster/slave";
import { type Login, sshTarget } from "../cluster/ssh-targets";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { configFile, pulumi, stackEnvironment } from "../pulumi/stack";
import type { Outputs } from "../pulumi/state";
import { updateLog } from "../pulumi/update";
import { statusReport } from "../status/report";
import { say } from "../terminal/progress";
import type { Diagnostics } from "./diagnostics";
import { collectFromMachine } from "./machine";
import { collectFromServices } from "./services";

/** The timeout of the whole collection. */
const collectionTimeoutMs = 60_000;

/** The timeout of one command on the host. */
const localTimeoutMs = 10_000;

/** In a large cluster, the unhealthy slaves and a few others are enough. */
const maxSlaves = 12;

/** Collects the host's versions, the environment file and the local containers. */
export async function collectFromHost(stack: string, diagnostics: Diagnostics): Promise<void> {
  const commands = {
    "here/clone.txt": ["git", "-C", root, "log", "-1", "--format=%H %cI"],
    "here/docker.txt": ["docker", "version"],
    "here/system.txt": ["uname", "-a"],
    "here/containers.txt": ["docker", "ps", "--all", "--filter", `label=drover.stack=${stack}`],
  };
  const results = Object.entries(commands).map(([file, [command = "", ...args]]) =>
    diagnostics.collect(file, localTimeoutMs, () => exec(command, args, { timeoutMs: localTimeoutMs })),
  );
  const log = updateLog(stack);
  const drover = `drover ${version}, Node.js ${process.versions.node}\n`;
  await Promise.all([
    ...results,
    diagnostics.collect("here/pulumi.txt", localTimeoutMs, () => pulumi(["version"])),
    diagnostics.collect("here/drover.txt", localTimeoutMs, async () => drover),
    diagnostics.collect("here/environment.yaml", localTimeoutMs, async () => readFileSync(configFile(stack), "utf8")),
    existsSync(log) && diagnostics.collect("here/update.log", localTimeoutMs, async () => readFileSync(log, "utf8")),
  ]);
}

/** All slaves, starting with those that are not registered with Mesos. */
async function slavesByPriority(cluster: RunningCluster): Promise<Login[]> {
  const registered = await slaveLogins(cluster).catch((): Login[] => []);
  const addresses = new Set(registered.map(({ address }) => address));
  const unregistered = cluster.outputs.machines.filter(
    ({ role, address }) => role === "slave" && !addresses.has(address),
  );
  return [...unregistered, ...registered];
}

/** Uses SSH, because the load balancer may be what is broken. */
export async function collectFromCluster(stack: string, outputs: Outputs, diagnostics: Diagnostics): Promise<void> {
  const cluster = new RunningCluster(stack, outputs);
  const timeoutMs = machineTimeout(collectionTimeoutMs);
  say(`${stack}: querying machines and services (timeout: ${timeoutMs / 1000} s)`);
  const deadline = Date.now() + timeoutMs;
  const collectAs = (role: string) => (login: Login) =>
    collectFromMachine(role, sshTarget(stack, outputs, login), diagnostics, deadline);
  try {
    const slaves = await slavesByPriority(cluster);
    if (slaves.length < outputs.slaves) {
      diagnostics.addMissing(
        "slaves",
        new Error(`Mesos lists only ${slaves.length} of the scale sets' ${outputs.slaves} members`),
      );
    }
    const rest = slaves.splice(maxSlaves).map(({ hostname }) => hostname);
    if (rest.length > 0) diagnostics.addMissing("slaves", new Error(`skipped: ${rest.join(", ")}`));
    await Promise.all([
      diagnostics.collect("status.json", timeoutMs, async () =>
        JSON.stringify(await statusReport(stack, outputs), null, 2),
      ),
      collectFromServices(cluster, stackEnvironment(stack), diagnostics),
      ...outputs.machines.filter(({ role }) => role === "core").map(collectAs("core")),
      ...slaves.map(collectAs("slave")),
    ]);
  } finally {
    cluster.close();
  }
}
