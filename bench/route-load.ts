import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { appHostName } from "@drover/lib/marathon/app-host-name";
import type { AppRequest } from "@drover/lib/marathon/types";
import { edgePort } from "@drover/lib/ports";
import { SshConnection } from "@drover/lib/ssh/connection";
import { waitFor } from "@drover/lib/test/wait";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { sshTarget } from "../cli/cluster/ssh-targets";
import { root } from "../cli/host/paths";
import { slaveProxyPort } from "../components/machines/slave-services";
import { computer } from "./computer";
import { underLoad } from "./steady-load";
import { type Measured, missesTarget, renderTable } from "./table";

const perSecond = 2_000;
const reloads = 50;
const appId = "/bench-load";
/** An app without tasks. Changing its host name causes a reload. */
const otherId = "/bench-reload";
const timeoutMs = 180_000;
/** Load runs this long before and after each phase, to establish connections and to catch late failures. */
const marginMs = 3_000;

/** Polls slowly to add no load. Errors are ignored, because leaders are killed here. */
async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  await waitFor(what, isTrue, timeoutMs, 250);
}

/** A copy of demo-nginx with faster health checks: its 20 s interval would dominate every deployment. */
function nginx(id: string, changes: AppRequest): AppRequest {
  const demo = JSON.parse(readFileSync(join(root, "apps/demo-nginx/app.json"), "utf8"));
  const healthChecks = [{ ...demo.healthChecks[0], intervalSeconds: 2, gracePeriodSeconds: 60 }];
  return { ...demo, id, healthChecks, ...changes };
}

function healthy({ marathon }: RunningCluster, instances: number): Promise<void> {
  return until(`${instances} healthy instances`, async () => {
    if ((await marathon.deployments()).some(({ affectedApps }) => affectedApps.includes(appId))) return false;
    const tasks = (await marathon.tryFindApp(appId, ["apps.tasks"]))?.tasks ?? [];
    return tasks.length === instances && tasks.every((task) => task.healthCheckResults?.[0]?.alive);
  });
}

async function change(cluster: RunningCluster, changes: AppRequest & { instances: number }): Promise<void> {
  await cluster.marathon.putApp(appId, changes, { replace: false });
  await healthy(cluster, changes.instances);
}

/** Simulates a crash, and waits until the process has restarted. */
async function kill({ name, outputs }: RunningCluster, host: string | undefined, container: string): Promise<void> {
  const machine = outputs.machines.find(({ address, hostname }) => host === address || host === hostname);
  if (!machine) throw new Error(`cannot kill ${container}: ${host} is not a machine of the cluster`);
  const connection = await SshConnection.connect(sshTarget(name, outputs, machine));
  try {
    const pid = async () =>
      Number(await connection.exec(`sudo docker inspect -f '{{.State.Pid}}' ${container}`, timeoutMs));
    const killed = await pid();
    if (!(killed > 0)) throw new Error(`${container} is not running on ${machine.hostname}`);
    await connection.exec(`sudo kill -KILL ${killed}`, timeoutMs);
    await until(`the restart of ${container}`, async () => ![0, killed].includes(await pid()));
  } finally {
    connection.close();
  }
}

async function reloadsAt(slave: string): Promise<number> {
  const answer = await fetch(`http://${slave}:${edgePort}/metrics`, { signal: AbortSignal.timeout(10_000) });
  return Number(/^drover_edge_reloads_total (\d+)/m.exec(await answer.text())?.[1]);
}

/** The phases run in order. The first starts with 4 instances. */
function phases(cluster: RunningCluster, slave: string): Record<string, () => Promise<void>> {
  const { marathon } = cluster;
  const master = async () =>
    (await cluster.request<{ leader_info: { hostname: string } }>("mesos", "/state")).leader_info.hostname;
  return {
    "steady state": () => pause(marginMs),
    "rolling upgrade of 4": () => change(cluster, { instances: 4, env: { VERSION: "2" } }),
    "4 -> 2 -> 8 -> 2": async () => {
      for (const instances of [2, 8, 2]) await change(cluster, { instances });
    },
    [`${reloads} reloads`]: async () => {
      for (let n = 1; n <= reloads; n++) {
        const before = await reloadsAt(slave);
        const labels = { HAPROXY_GROUP: "internal", HAPROXY_0_VHOST: `reload-${n}.example` };
        await marathon.putApp(otherId, nginx(otherId, { instances: 0, labels }), { force: true });
        await until(`reload ${n}`, async () => (await reloadsAt(slave)) > before);
      }
    },
    "Marathon leader killed": async () => {
      await kill(cluster, (await marathon.leader())?.split(":")[0], "marathon");
      await healthy(cluster, 2);
    },
    "Mesos leader killed": async () => {
      await kill(cluster, await master(), "mesos-master");
      await until("an elected master", async () => Boolean(await master()));
      // Only a new task proves that Marathon and the slaves have found the new leader.
      await healthy(cluster, 2);
      await change(cluster, { instances: 3 });
    },
    "route controller killed": async () => {
      await kill(cluster, slave, "edge");
      await until("the new route controller's first reload", async () => (await reloadsAt(slave)) > 0);
    },
  };
}

/** `; 3 ECONNRESET; 1 HTTP/1.1 503` */
function counted(reasons: readonly string[]): string {
  return [...new Set(reasons)].map((one) => `; ${reasons.filter((reason) => reason === one).length} ${one}`).join("");
}

/** Counts requests that a slave's proxy loses during changes and crashes on the running cluster `local`. */
export function routeLoad(): Promise<number> {
  return withCluster("local", async (cluster) => {
    const { marathon, outputs } = cluster;
    const address = outputs.machines.find(({ role }) => role === "slave")?.address;
    if (!address) throw new Error("the load needs a slave: set drover:slaves");
    const hostName = appHostName(appId, new URL(outputs.endpoints.frontDoor ?? "").hostname);
    const target = { address, port: slaveProxyPort, hostName, perSecond };
    const rows: Measured[] = [];
    try {
      await marathon.putApp(appId, nginx(appId, { instances: 4 }), { force: true });
      await healthy(cluster, 4);
      await until(`${hostName} at ${address}`, async () => {
        const { failures } = await underLoad({ ...target, perSecond: 20 }, () => pause(500));
        if (failures.length > 0) throw new Error(failures[0]);
        return true;
      });
      let slowest = perSecond;
      for (const [name, work] of Object.entries(phases(cluster, address))) {
        process.stderr.write(`${name} …\n`);
        const load = await underLoad(target, async () => {
          await pause(marginMs);
          await work();
          await pause(marginMs);
        });
        slowest = Math.min(slowest, load.perSecond);
        const what = `${name}, at ${load.perSecond.toFixed(0)}/s: failed${counted(load.failures)}`;
        rows.push({ what, unit: "requests", drover: load.failures.length, limit: 0 });
      }
      // Zero failures mean nothing if the target rate was not reached.
      const what = `slowest phase: shortfall from ${perSecond}/s`;
      rows.push({ what, unit: "requests", drover: perSecond - slowest, limit: perSecond / 20 });
    } finally {
      process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
      for (const id of [appId, otherId]) await marathon.deleteApp(id);
    }
    return rows.some(missesTarget) ? 1 : 0;
  });
}
