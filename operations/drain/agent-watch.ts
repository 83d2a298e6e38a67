import { setTimeout as delay } from "node:timers/promises";
import type { Dial } from "@drover/lib/http/tunnel";
import type { Member } from "../ready/checks";
import type { MesosOperator } from "./mesos-operator";
import { type AgentTask, tasksOn } from "./tasks";

/** A restart of an agent takes a second or two; one that answers nothing for so long has nothing left to drain. */
const silenceLimitMs = 15_000;
const pollMs = 1_000;

/** Asks a slave's agent, and tells one that is dead from one that cannot be asked. */
export class AgentWatch {
  /** Since when the agent has answered nothing; undefined while it does. */
  private silentSinceMs: number | undefined;

  constructor(
    private readonly dial: Dial,
    private readonly mesos: MesosOperator,
    private readonly slave: Member,
  ) {}

  /** What the agent runs; undefined when it does not answer. */
  async tasks(): Promise<AgentTask[] | undefined> {
    try {
      const tasks = await tasksOn(this.dial, this.slave);
      this.silentSinceMs = undefined;
      return tasks;
    } catch {
      this.silentSinceMs ??= Date.now();
      return undefined;
    }
  }

  /** By what {@link tasks} has met so far. @throws Error when no master answers either */
  async isDead(): Promise<boolean> {
    if (this.silentSinceMs === undefined || Date.now() - this.silentSinceMs < silenceLimitMs) return false;
    // The silence may be that of our own tunnel: it counts only if it lasts when a master has answered through that.
    await this.mesos.agentOf(this.slave).catch((error: Error) => {
      throw new Error(
        `${this.slave.hostname} was not removed or drained, since neither its agent nor a master answers: ${error.message}. See whether this computer reaches the cluster (\`drover status\`), and try again`,
      );
    });
    return (await this.tasks()) === undefined;
  }

  /** Asks until the agent answers, or counts as dead. */
  async isAlive(): Promise<boolean> {
    while (!(await this.tasks())) {
      if (await this.isDead()) return false;
      await delay(pollMs);
    }
    return true;
  }
}
