import { createMasterDetector } from "@drover/lib/mesos/master-detector";
import { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import type { Offer, TaskStatus } from "@drover/lib/mesos/types";
import { waitFor } from "@drover/lib/test/wait";

const resources = (cpus: number, mem: number) =>
  Object.entries({ cpus, mem }).map(([name, value]) => ({ name, type: "SCALAR" as const, scalar: { value } }));

/** A framework that runs each shell command as a task. */
export class Commands {
  private readonly updates: TaskStatus[] = [];
  private offers: Offer[] = [];
  private readonly detector;
  private readonly driver: SchedulerDriver;
  /** Why the master rejected the framework. */
  refusal: string | undefined;

  /** @param master `zk://…` or `host:port` */
  constructor(master: string, role = "*", credentials?: { principal: string; secret: string }) {
    this.detector = createMasterDetector(master, 2000);
    this.driver = new SchedulerDriver({
      detector: this.detector,
      framework: {
        user: "root",
        name: "commands",
        principal: credentials?.principal,
        roles: [role],
        checkpoint: true,
        failover_timeout: 60,
        capabilities: [{ type: "MULTI_ROLE" }],
      },
      ...(credentials && { credentials }),
      listener: {
        onEvent: (event) => {
          if (event.type === "OFFERS") this.offers.push(...event.offers.offers);
          if (event.type === "RESCIND") {
            this.offers = this.offers.filter(({ id }) => id.value !== event.rescind.offer_id.value);
          }
          if (event.type === "UPDATE") {
            this.updates.push(event.update.status);
            this.driver.acknowledge(event.update.status).catch(() => {});
          }
        },
        onDisconnected: () => {
          this.offers = [];
        },
        onFatal: (message) => {
          this.refusal = message;
        },
      },
    });
    this.driver.start();
  }

  /** Starts a task on the next offer, and waits until it runs. */
  async run(id: string, command: string): Promise<TaskStatus> {
    const offer = await waitFor("an offer", () => this.offers.pop(), 30_000);
    const task = { name: id, task_id: { value: id }, agent_id: offer.agent_id, resources: resources(0.1, 32) };
    const launch = { task_infos: [{ ...task, command: { value: command, shell: true } }] };
    await this.driver.accept([offer.id], [{ type: "LAUNCH", launch }], { refuse_seconds: 0 });
    return this.state(id, "TASK_RUNNING");
  }

  /** Waits until a task has had a state. */
  state(id: string, state: string): Promise<TaskStatus> {
    const matches = (update: TaskStatus) => update.task_id.value === id && update.state === state;
    return waitFor(`${id} to be ${state}`, () => this.updates.find(matches), 30_000);
  }

  async kill(id: string): Promise<void> {
    await waitFor("the subscription", () => this.driver.isSubscribed, 30_000);
    await this.driver.kill(id);
  }

  /** Tears down the framework and its tasks. */
  async end(): Promise<void> {
    if (this.driver.isSubscribed) await this.driver.teardown();
    this.driver.stop();
    await this.detector.close();
  }
}
