import { mayHaveBlockVolume } from "@drover/lib/marathon/model/block-volumes";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { LeaderContext } from "./context";

const intervalMs = 5_000;
/** Gives a healthy agent half a minute to find the new master. */
const maxUnanswered = 6;

interface Inquiry {
  agentId: string;
  dueMs: number;
  unanswered: number;
}

/**
 * A new master waits at least ten minutes before it reports a missing agent's tasks as unreachable. Until then it drops
 * their kills, so they would keep their block volumes. They are the only tasks whose reconciliation it does not answer.
 */
export class SilentTasks {
  /** By task id, for the tasks with a block volume that are being killed. */
  private inquiries = new Map<string, Inquiry>();

  constructor(private readonly context: Pick<LeaderContext, "instances" | "definitions" | "framework" | "log">) {}

  has({ taskId }: Instance): boolean {
    return (this.inquiries.get(taskId)?.unanswered ?? 0) >= maxUnanswered;
  }

  /** Call this for every offer and status update. */
  heardOf(agentId: string | undefined): void {
    for (const inquiry of this.inquiries.values()) if (inquiry.agentId === agentId) inquiry.unanswered = 0;
  }

  /** Call this after resubscribing. Answers may have been lost, and agents may have to find another master. */
  reset(): void {
    this.inquiries.clear();
  }

  tick(nowMs: number): void {
    const { instances, definitions } = this.context;
    const earlier = this.inquiries;
    this.inquiries = new Map();
    for (const instance of instances.all()) {
      const { taskId, agentId, goal, state } = instance;
      const definition = goal === "stop" && state !== "RESERVED" && definitions.of(instance);
      if (!definition || !mayHaveBlockVolume(definition)) continue;
      const inquiry = earlier.get(taskId) ?? { agentId, dueMs: nowMs + intervalMs, unanswered: 0 };
      this.inquiries.set(taskId, inquiry);
      if (nowMs >= inquiry.dueMs) void this.ask(instance, inquiry);
    }
  }

  private async ask(instance: Instance, inquiry: Inquiry): Promise<void> {
    const { framework, log } = this.context;
    // One request at a time, or a stalled master would accept several at once.
    inquiry.dueMs = Number.POSITIVE_INFINITY;
    try {
      await framework.reconcileTasks([instance]);
      if (++inquiry.unanswered === maxUnanswered)
        log.warn({ taskId: instance.taskId }, "the agent of a killed task has not reregistered; unlocking its volumes");
    } catch {
      // Without a master, no agent can reregister.
      inquiry.unanswered = 0;
    }
    inquiry.dueMs = Date.now() + intervalMs;
  }
}
