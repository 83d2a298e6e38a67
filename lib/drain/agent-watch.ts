import type { Dial, Member } from "../http/tunnel";
import type { MesosOperator } from "../mesos/operator";
import { machineTimeout } from "../ssh/timeouts";
import { type AgentTask, tasksOn } from "./tasks";

/** An agent restarts in a second or two. One that is unresponsive for this long has nothing left to drain. */
const deadAfterMs = 15_000;

/** Queries a slave's agent, and distinguishes a dead agent from a connection problem on our side. */
export class AgentWatch {
  /** Undefined while the agent responds. */
  private unresponsiveSinceMs: number | undefined;

  constructor(
    private readonly dial: Dial,
    private readonly mesos: MesosOperator,
    private readonly slave: Member,
  ) {}

  /** The agent's tasks; undefined when it does not respond. */
  async tasks(): Promise<AgentTask[] | undefined> {
    try {
      const tasks = await tasksOn(this.dial, this.slave);
      this.unresponsiveSinceMs = undefined;
      return tasks;
    } catch {
      this.unresponsiveSinceMs ??= Date.now();
      return undefined;
    }
  }

  /** Decides from the earlier calls of {@link tasks}. @throws Error when no master responds either */
  async isDead(): Promise<boolean> {
    if (this.unresponsiveSinceMs === undefined || Date.now() - this.unresponsiveSinceMs < machineTimeout(deadAfterMs))
      return false;
    // Our own tunnel may be down. The agent is dead only if it stays unresponsive after a master has responded.
    await this.mesos.agentOf(this.slave).catch((error: Error) => {
      throw new Error(
        `cannot drain or remove ${this.slave.hostname}: neither its agent nor a Mesos master responds (${error.message}). Check the connection with \`drover status\`, then retry`,
      );
    });
    return (await this.tasks()) === undefined;
  }
}
