import { Agent } from "node:http";
import { createMasterDetector, type MasterDetector } from "@drover/lib/mesos/master-detector";
import { postJson } from "@drover/lib/mesos/stream";
import type { Offer, TaskStatus } from "@drover/lib/mesos/types";
import { MesosMasters } from "@drover/lib/test/mesos-masters";
import type { MesosMaster } from "@drover/lib/test/mesos-process";
import { TestFramework, task } from "@drover/lib/test/test-framework";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper } from "@drover/lib/test/zookeeper";
import { computer } from "./computer";
import { ports, SimulatedAgent, scalar } from "./mesos-agents/simulated-agent";
import { residentMb } from "./resident";
import { type Measured, missesTarget, renderTable } from "./table";
import { seconds } from "./timing";

const TASKS_PER_AGENT = 20;
const SIZES = [100, 1000];
const LIMIT_MS = 300_000;
/** The session timeout determines failover time after a kill. Upstream's default is 10 s. */
const SESSION_SECONDS = 4;
const STATE_SAMPLES = 3;

/** `growth` is the allowed ratio of the cost per agent or task at the largest size to that at the smallest. */
const limits = { stateSeconds: 1, failoverSeconds: 10, memoryMb: 1024, growth: 2 };

interface Measurement {
  registered: number;
  running: number;
  state: number;
  memory: number;
}

/** Simulated agents, and one framework whose tasks fill them. */
class Load {
  readonly agents: SimulatedAgent[] = [];
  readonly framework: TestFramework;
  private readonly handled = new Set<string>();
  private readonly connections = new Agent({ keepAlive: true, maxSockets: 16 });
  private running = 0;
  private lastEvent = 0;

  constructor(private readonly detector: MasterDetector) {
    const capabilities = [{ type: "PARTITION_AWARE" }];
    this.framework = new TestFramework(detector, { name: "scale", failover_timeout: 600, capabilities });
    this.framework.acknowledges = false;
  }

  async grow(size: number): Promise<void> {
    while (this.agents.length < size) {
      const resources = [scalar("cpus", TASKS_PER_AGENT), scalar("mem", 4096), ports(31000, 32000)];
      this.agents.push(new SimulatedAgent(this.detector, `node${this.agents.length}`, resources));
    }
    await waitFor(`${size} agents`, () => this.agents.every(({ isRegistered }) => isRegistered), LIMIT_MS);
  }

  /** Launches tasks on every fully offered agent until the cluster is full. */
  async fill(): Promise<void> {
    const wanted = this.agents.length * TASKS_PER_AGENT;
    await waitFor(
      `${wanted} running tasks`,
      () => {
        this.takeOffers();
        return this.running >= wanted;
      },
      LIMIT_MS,
    );
  }

  async stop(): Promise<void> {
    await Promise.all(this.agents.map((agent) => agent.stop()));
    this.framework.driver.stop();
    this.connections.destroy();
  }

  private takeOffers(): void {
    const { events } = this.framework;
    for (; this.lastEvent < events.length; this.lastEvent++) {
      const event = events[this.lastEvent];
      if (event?.type === "OFFERS") {
        for (const offer of event.offers.offers) {
          this.launch(offer);
        }
      } else if (event?.type === "UPDATE") {
        this.running += event.update.status.state === "TASK_RUNNING" ? 1 : 0;
        this.acknowledge(event.update.status);
      }
    }
  }

  /** Uses several connections, like other client libraries. The order of acknowledgements does not matter. */
  private acknowledge({ agent_id, task_id, uuid }: TaskStatus): void {
    const { driver } = this.framework;
    if (uuid !== undefined && driver.masterUrl !== undefined) {
      const call = {
        type: "ACKNOWLEDGE",
        framework_id: { value: driver.frameworkId },
        acknowledge: { agent_id, task_id, uuid },
      };
      const headers = { "Mesos-Stream-Id": driver.streamId };
      postJson(driver.masterUrl, call, { agent: this.connections, headers }).then(
        ({ response }) => response.resume(),
        () => {}, // the agent sends the update again
      );
    }
  }

  private launch(offer: Offer): void {
    if (this.handled.has(offer.agent_id.value)) {
      return;
    }
    this.handled.add(offer.agent_id.value);
    const tasks = Array.from({ length: TASKS_PER_AGENT }, (_, index) =>
      task(`${offer.hostname}.${index}`, offer, [scalar("cpus", 0.5), scalar("mem", 64)]),
    );
    this.framework.launch(offer, ...tasks).catch(() => this.handled.delete(offer.agent_id.value));
  }
}

/** The median of several samples, so that one garbage collection does not dominate. */
async function stateSeconds(master: MesosMaster): Promise<number> {
  const samples: number[] = [];
  for (let index = 0; index < STATE_SAMPLES; index++) {
    samples.push(await seconds(async () => (await master.get("/master/state")).arrayBuffer()));
  }
  return samples.sort((a, b) => a - b)[Math.floor(STATE_SAMPLES / 2)] ?? Number.NaN;
}

async function measure(load: Load, master: MesosMaster, size: number): Promise<Measurement> {
  process.stderr.write(`${size} agents\n`);
  const registered = await seconds(() => load.grow(size));
  const running = await seconds(() => load.fill());
  return { registered, running, state: await stateSeconds(master), memory: residentMb(master.pid) };
}

/** Kills the leader, and measures until the next one has recovered all agents and tasks. */
async function failOver(masters: MesosMasters, size: number): Promise<number> {
  process.stderr.write("failover\n");
  return seconds(async () => {
    await masters.killLeader();
    const next = await masters.leader(LIMIT_MS);
    const wanted: Record<string, number> = {
      "master/frameworks_active": 1,
      "master/slaves_active": size,
      "master/tasks_running": size * TASKS_PER_AGENT,
    };
    await waitFor(
      "the framework, all agents and all tasks",
      async () => {
        const metrics = await next.metrics();
        return Object.entries(wanted).every(([name, count]) => metrics[name] === count);
      },
      LIMIT_MS,
    );
  });
}

/**
 * Measures a real master with simulated agents.
 */
export async function mesosScale(): Promise<number> {
  const zookeeper = await startZookeeper("bench");
  const zk = `zk://${zookeeper.server}/mesos`;
  const masters = await MesosMasters.start(zk, { MESOS_ZK_SESSION_TIMEOUT: `${SESSION_SECONDS}secs` });
  const detector = createMasterDetector(zk);
  const load = new Load(detector);
  try {
    const leader = await masters.leader();
    const results = new Map<number, Measurement>();
    for (const size of SIZES) {
      results.set(size, await measure(load, leader, size));
    }
    const largest = Math.max(...SIZES);
    const failover = await failOver(masters, largest);
    const rows = [...results].flatMap(([size, result]) => rowsOf(size, result));
    rows.push(...growthRows(results));
    rows.push({
      what: `${largest} agents: leader killed (session ${SESSION_SECONDS} s) until full recovery`,
      unit: "s",
      drover: failover,
      limit: limits.failoverSeconds,
    });
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    await load.stop();
    await masters.remove();
    await detector.close();
    await zookeeper.remove();
  }
}

function rowsOf(size: number, { registered, running, state, memory }: Measurement): Measured[] {
  const tasks = size * TASKS_PER_AGENT;
  return [
    { what: `${size} agents: registered`, unit: "s", drover: registered },
    { what: `${tasks} tasks: running, after the last registration`, unit: "s", drover: running },
    { what: `${tasks} tasks: /state`, unit: "s", drover: state, limit: limits.stateSeconds },
    { what: `${tasks} tasks: memory of the leader`, unit: "MB", drover: memory, limit: limits.memoryMb },
  ];
}

/** The marginal cost of an agent or task at the largest size, relative to the smallest. 1 is linear growth. */
function growthRows(results: ReadonlyMap<number, Measurement>): Measured[] {
  const [smallest, largest] = [Math.min(...SIZES), Math.max(...SIZES)];
  const [few, many] = [results.get(smallest), results.get(largest)];
  if (few === undefined || many === undefined) return [];
  const added = (largest - smallest) / smallest;
  const row = (what: string, factor: number): Measured => ({
    ...{ what: `${smallest} to ${largest} agents: ${what}`, unit: "times", drover: factor, limit: limits.growth },
  });
  return [
    row("registration time per agent", many.registered / few.registered / added),
    row("start time per task", many.running / few.running / added),
    row("/state time per task", (many.state / few.state) * (smallest / largest)),
    row("memory per task", (many.memory / few.memory) * (smallest / largest)),
  ];
}
