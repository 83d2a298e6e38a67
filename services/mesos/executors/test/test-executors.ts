import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { takePorts, takeScalar } from "@drover/lib/mesos/take-resources";
import {
  isTerminal,
  type Offer,
  type Operation,
  type Resource,
  type TaskInfo,
  type TaskState,
  type TaskStatus,
} from "@drover/lib/mesos/types";
import { docker } from "@drover/lib/test/image";
import { MesosAgent, MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { TestFramework } from "@drover/lib/test/test-framework";
import { waitFor } from "@drover/lib/test/wait";

/** A task without the ids that the framework adds. */
export type TaskOptions = Partial<Omit<TaskInfo, "task_id" | "agent_id">> & { ports?: number[]; disk?: number };

/** One agent with its executors, and a framework that launches tests' tasks there. */
export class TestExecutors {
  private readonly used = new Set<string>();
  /** Offers before this index in the events are no longer valid. */
  private firstEvent = 0;

  private constructor(
    private readonly name: string,
    private readonly master: MesosMaster,
    readonly agent: MesosAgent,
    private readonly framework: TestFramework,
  ) {}

  /** @param name containers with the label `drover.test=<name>` are removed at the end */
  static async start(name: string, flags: Record<string, string> = {}): Promise<TestExecutors> {
    const programs = await mesosPrograms();
    const master = await MesosMaster.start(programs, { MESOS_REGISTRY: "in_memory" });
    const address = `127.0.0.1:${master.port}`;
    const agent = await MesosAgent.create(programs, { MESOS_MASTER: address, ...flags });
    agent.start();
    const detector = createMasterDetector(address);
    const framework = new TestFramework(detector, { name, capabilities: [{ type: "TASK_KILLING_STATE" }] });
    return new TestExecutors(name, master, agent, framework);
  }

  launch(id: string, { ports = [], disk, ...task }: TaskOptions): Promise<void> {
    return this.withOffer((offer) => {
      const resources = [...share(offer, 0.1, 32, disk), ...portsOf(offer, ports)];
      return { type: "LAUNCH", launch: { task_infos: [{ ...named(id, offer), resources, ...task }] } };
    });
  }

  /** Launches a task group. `tasks` is keyed by task id. */
  launchPod(executorId: string, tasks: Record<string, TaskOptions>, ports: number[] = []): Promise<void> {
    return this.withOffer((offer) => ({
      type: "LAUNCH_GROUP",
      launch_group: {
        executor: {
          type: "DEFAULT",
          executor_id: { value: executorId },
          framework_id: offer.framework_id,
          resources: [...share(offer, 0.1, 32, 10), ...portsOf(offer, ports)],
        },
        task_group: {
          tasks: Object.entries(tasks).map(([id, { disk, ...task }]) => ({
            ...named(id, offer),
            resources: share(offer, 0.1, 32, disk),
            ...task,
          })),
        },
      },
    }));
  }

  kill(id: string, graceSeconds: number): Promise<void> {
    const agentId = this.statusesOf(id).at(-1)?.agent_id?.value;
    return this.framework.driver.kill(id, agentId, { grace_period: { nanoseconds: graceSeconds * 1e9 } });
  }

  /** Kills the agent, but not its executors and tasks. `agent.start()` restarts it. */
  async killAgent(): Promise<void> {
    await this.agent.end("SIGKILL");
    // The master sends unusable offers until it notices.
    await waitFor("the master to mark the agent inactive", async () => {
      const { slaves } = (await (await fetch(`${this.master.url}/slaves`)).json()) as { slaves: { active: boolean }[] };
      return slaves.every(({ active }) => !active);
    });
    this.firstEvent = this.framework.events.length;
  }

  /** A task's status updates, without duplicates. */
  statusesOf(id: string): TaskStatus[] {
    const all = this.framework.events.flatMap((event) => (event.type === "UPDATE" ? [event.update.status] : []));
    const own = all.filter(({ task_id }) => task_id.value === id);
    return own.filter(({ uuid }, index) => own.findIndex((other) => other.uuid === uuid) === index);
  }

  statesOf(id: string): TaskState[] {
    return this.statusesOf(id).map(({ state }) => state);
  }

  /** Waits for a task's first matching status. @throws Error with the executor's stderr when the task terminates first */
  async status(id: string, predicate: (status: TaskStatus) => boolean): Promise<TaskStatus> {
    const find = () => {
      const statuses = this.statusesOf(id);
      return statuses.find(predicate) ?? statuses.find(({ state }) => isTerminal(state));
    };
    const found = await waitFor(`a status of ${id}`, find, 60_000);
    if (!predicate(found))
      throw new Error(`${id} terminated unexpectedly: ${JSON.stringify(found)}\n${this.errorOutput(found)}`);
    return found;
  }

  reached(id: string, state: TaskState): Promise<TaskStatus> {
    return this.status(id, (status) => status.state === state);
  }

  /** An executor's sandbox. A single task's executor has the task's id. */
  sandbox(executorId: string): string {
    return this.folder(this.agent.workDir, executorId);
  }

  /** The agent's checkpoint folder for an executor. */
  metaFolder(executorId: string): string {
    return this.folder(join(this.agent.workDir, "meta"), executorId);
  }

  private folder(root: string, executorId: string): string {
    const agentId = this.framework.events
      .flatMap((event) => (event.type === "UPDATE" ? [event.update.status] : []))
      .find(({ executor_id }) => executor_id?.value === executorId)?.agent_id?.value;
    const framework = `slaves/${agentId}/frameworks/${this.framework.driver.frameworkId}`;
    return realpathSync(join(root, framework, "executors", executorId, "runs/latest"));
  }

  read(executorId: string, file: string): string {
    return readFileSync(join(this.sandbox(executorId), file), "utf8");
  }

  async remove(): Promise<void> {
    await this.framework.driver.teardown().catch(() => {});
    await this.agent.remove();
    await this.master.end("SIGKILL");
    const containers = await docker("ps", "--all", "--quiet", "--filter", `label=drover.test=${this.name}`);
    if (containers !== "") await docker("rm", "--force", "--volumes", ...containers.split("\n"));
  }

  private errorOutput({ executor_id }: TaskStatus): string {
    try {
      return this.read(executor_id?.value ?? "", "stderr");
    } catch {
      return this.agent.output.split("\n").slice(-20).join("\n");
    }
  }

  /** Accepts an offer of nearly the whole agent. Unused resources are offered again immediately. */
  private async withOffer(operationFor: (offer: Offer) => Operation): Promise<void> {
    const hasCpu = ({ resources }: Offer) =>
      resources.some(({ name, scalar }) => name === "cpus" && (scalar?.value ?? 0) >= 1);
    const findLarge = async () => {
      const offers = this.framework.events
        .slice(this.firstEvent)
        .flatMap((event) => (event.type === "OFFERS" ? event.offers.offers : []))
        .filter(({ id }) => !this.used.has(id.value));
      const large = offers.find(hasCpu);
      if (large || offers.length === 0) return large;
      // Each finished task's resources come as a small offer. Declining them lets Mesos merge them.
      const ids = offers.map(({ id }) => id);
      for (const { value } of ids) this.used.add(value);
      await this.framework.driver.decline(ids, { refuse_seconds: 0 });
      return undefined;
    };
    const offer = await waitFor("an offer of at least one CPU", findLarge, 60_000);
    this.used.add(offer.id.value);
    await this.framework.driver.accept([offer.id], [operationFor(offer)], { refuse_seconds: 0 });
  }
}

function named(id: string, offer: Offer): TaskInfo {
  return { name: id, task_id: { value: id }, agent_id: offer.agent_id };
}

function share({ resources }: Offer, cpus: number, mem: number, disk = 0): Resource[] {
  const wanted = Object.entries({ cpus, mem, disk }).filter(([, amount]) => amount > 0);
  return wanted.flatMap(([name, amount]) => takeScalar(resources, name, amount)?.taken ?? []);
}

function portsOf({ resources }: Offer, ports: number[]): Resource[] {
  return ports.length === 0 ? [] : (takePorts(resources, ports, Math.random)?.taken ?? []);
}
