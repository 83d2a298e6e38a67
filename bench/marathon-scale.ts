import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { MesosMasters } from "@drover/lib/test/mesos-masters";
import { serviceProgram } from "@drover/lib/test/service-program";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper } from "@drover/lib/test/zookeeper";
import { MarathonProcess } from "../services/marathon/test/marathon-process";
import { computer } from "./computer";
import { ports, SimulatedAgent, scalar } from "./mesos-agents/simulated-agent";
import { type Measured, missesTarget, renderTable } from "./table";

const agentCount = 200;
/** Instance counts, each with the target in seconds for all of them to run. */
const sizes: [instances: number, timeoutSeconds: number][] = [
  [100, 2],
  [1000, 20],
];

/**
 * Measures app start time on simulated agents, which speak the real protocol and start nothing. ZooKeeper,
 * three masters and Marathon are real and use their default settings.
 */
export async function marathonScale(): Promise<number> {
  const zookeeper = await startZookeeper("bench");
  const zk = `zk://${zookeeper.server}/mesos`;
  const masters = await MesosMasters.start(zk);
  const detector = createMasterDetector(zk);
  const agents: SimulatedAgent[] = [];
  let marathon: MarathonProcess | undefined;
  try {
    for (let number = 0; number < agentCount; number++) {
      const resources = [scalar("cpus", 16), scalar("mem", 65_536), scalar("disk", 65_536), ports(31_000, 32_000)];
      agents.push(new SimulatedAgent(detector, `10.0.0.${number}`, resources));
    }
    await waitFor("the agents", () => agents.every((agent) => agent.isRegistered), 60_000);
    marathon = await MarathonProcess.start(await serviceProgram("marathon"), {
      MARATHON_MASTER: zk,
      MARATHON_ZK: `zk://${zookeeper.server}/marathon`,
      MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "5000",
    });
    await marathon.waitUntilLeader();
    const rows: Measured[] = [];
    for (const [instances, limit] of sizes) rows.push(...(await measure(marathon, instances, limit)));
    process.stdout.write(`\n${computer()}, ${agentCount} simulated agents\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    await marathon?.end("SIGKILL");
    await Promise.all(agents.map((agent) => agent.stop()));
    await detector.close();
    await masters.remove();
    await zookeeper.remove();
  }
}

/** Runs an app and removes it again. */
async function measure(marathon: MarathonProcess, instances: number, limit: number): Promise<Measured[]> {
  const id = `/app-${instances}`;
  const startMs = performance.now();
  const { status, body } = await marathon.call("POST", "/v2/apps", {
    ...{ id, cmd: "sleep 1000", cpus: 0.1, mem: 32, instances },
  });
  if (status !== 201) throw new Error(`the app was refused: ${JSON.stringify(body)}`);
  await waitFor(
    `${instances} tasks`,
    async () => (await marathon.get(`/v2/apps?id=${id}`)).body.apps[0]?.tasksRunning === instances,
    limit * 10_000,
  );
  const running = (performance.now() - startMs) / 1000;
  const removeMs = performance.now();
  await marathon.waitForDeployments(120_000);
  await marathon.call("DELETE", `/v2/apps${id}`);
  await marathon.waitForDeployments(120_000);
  const removed = (performance.now() - removeMs) / 1000;
  return [
    { what: `${instances} instances: started`, unit: "s", drover: running, limit },
    { what: `${instances} instances: removed`, unit: "s", drover: removed },
  ];
}
