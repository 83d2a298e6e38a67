import { randomUUID } from "node:crypto";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import type { Resource } from "@drover/lib/mesos/types";
import { decode, type Message, Party } from "./libprocess";

const VERSION = "1.11.0";
const CAPABILITIES = ["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT"].map((type) => ({ type }));
/** Upstream's registration back-off: up to a second at first, then doubling. */
const FIRST_BACKOFF_MS = 1000;

interface Id {
  value: string;
}

interface RunTask {
  framework: Uint8Array;
  task: { name: string; taskId: Id; resources: Uint8Array[] };
}

/** A task as the master described it, with its unacknowledged updates. */
interface Task {
  description: Message;
  frameworkId: Id;
  updates: { state: string; uuid: Uint8Array }[];
}

/** An agent that speaks the real protocol. Its tasks report running immediately, until they are killed. */
export class SimulatedAgent {
  isRegistered = false;
  private id: Id | undefined;
  private master: string | undefined;
  private registration: NodeJS.Timeout | undefined;
  private readonly tasks = new Map<string, Task>();
  /** As the master described them, by id. */
  private readonly frameworks = new Map<string, Uint8Array>();
  private readonly party: Promise<Party>;
  private readonly stopWatching: () => void;

  constructor(
    detector: MasterDetector,
    private readonly hostname: string,
    private readonly resources: Resource[],
  ) {
    this.party = Party.listen("slave(1)", (type, body, from) => void this.hear(type, body, from));
    this.stopWatching = detector.watch((leader) => {
      this.master = leader?.pid;
      this.isRegistered = false;
      this.registerWithin(FIRST_BACKOFF_MS);
    });
  }

  async stop(): Promise<void> {
    this.stopWatching();
    clearTimeout(this.registration);
    (await this.party).close();
  }

  private registerWithin(backoffMs: number): void {
    clearTimeout(this.registration);
    this.registration = setTimeout(() => {
      if (this.isRegistered) return;
      void this.register();
      this.registerWithin(2 * backoffMs);
    }, Math.random() * backoffMs);
  }

  private register(): Promise<void> {
    const { id, hostname, resources } = this;
    const agent = { id, hostname, port: 5051, resources, checkpoint: true };
    const said = { agent, version: VERSION, capabilities: CAPABILITIES };
    if (id === undefined) return this.say("RegisterSlaveMessage", said);
    const tasks = [...this.tasks.values()].map(({ description }) => description);
    return this.say("ReregisterSlaveMessage", { ...said, tasks, frameworks: [...this.frameworks.values()] });
  }

  private async say(type: string, message: Message, to = this.master): Promise<void> {
    const party = await this.party;
    if (to !== undefined) party.send(to, type, message);
  }

  private async hear(type: string, body: Uint8Array, from: string): Promise<void> {
    switch (type) {
      case "PingSlaveMessage":
        return this.say("PongSlaveMessage", {}, from);
      case "SlaveRegisteredMessage":
      case "SlaveReregisteredMessage":
        this.id = decode<{ agentId: Id }>(type, body).agentId;
        this.isRegistered = true;
        return this.repeatUpdates();
      // The framework resubscribed to a new master, which dropped the updates sent before that.
      case "UpdateFrameworkMessage":
        return this.repeatUpdates();
      case "RunTaskMessage":
        return this.run(decode<RunTask>(type, body));
      case "KillTaskMessage":
        return this.update(decode<{ taskId: Id }>(type, body).taskId.value, "TASK_KILLED");
      case "StatusUpdateAcknowledgementMessage": {
        const { taskId, uuid } = decode<{ taskId: Id; uuid: Uint8Array }>(type, body);
        return this.acknowledged(taskId.value, uuid);
      }
    }
  }

  private async run({ framework, task }: RunTask): Promise<void> {
    const frameworkId = decode<{ id: Id }>("Framework", framework).id;
    this.frameworks.set(frameworkId.value, framework);
    const description = { ...task, frameworkId, agentId: this.id };
    this.tasks.set(task.taskId.value, { description, frameworkId, updates: [] });
    await this.update(task.taskId.value, "TASK_STARTING");
    await this.update(task.taskId.value, "TASK_RUNNING");
  }

  /** An update waits until the master has acknowledged those before it. */
  private async update(taskId: string, state: string): Promise<void> {
    const task = this.tasks.get(taskId);
    if (task === undefined) return;
    const uuid = Buffer.from(randomUUID().replaceAll("-", ""), "hex");
    Object.assign(task.description, { state, statusUpdateState: state, statusUpdateUuid: uuid });
    task.updates.push({ state, uuid });
    if (task.updates.length === 1) await this.sendUpdate(taskId, task);
  }

  private async acknowledged(taskId: string, uuid: Uint8Array): Promise<void> {
    const task = this.tasks.get(taskId);
    const [first] = task?.updates ?? [];
    if (task === undefined || first === undefined || !Buffer.from(uuid).equals(first.uuid)) return;
    task.updates.shift();
    if (first.state === "TASK_KILLED") this.tasks.delete(taskId);
    await this.sendUpdate(taskId, task);
  }

  private async repeatUpdates(): Promise<void> {
    for (const [taskId, task] of this.tasks) await this.sendUpdate(taskId, task);
  }

  private async sendUpdate(taskId: string, { description, frameworkId, updates }: Task): Promise<void> {
    const [first] = updates;
    if (first === undefined) return;
    const { state, uuid } = first;
    const timestamp = Date.now() / 1000;
    const own = { agentId: this.id, timestamp, uuid };
    const status = { taskId: { value: taskId }, state, source: "SOURCE_EXECUTOR", ...own };
    const update = { frameworkId, status, latestState: description.state, ...own };
    await this.say("StatusUpdateMessage", { update, pid: (await this.party).pid });
  }
}

export function scalar(name: string, value: number): Resource {
  return { name, type: "SCALAR", scalar: { value } };
}

export function ports(begin: number, end: number): Resource {
  return { name: "ports", type: "RANGES", ranges: { range: [{ begin, end }] } };
}
