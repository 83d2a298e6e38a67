import type { Instance } from "@drover/lib/marathon/model/instance";

/** How long a drain request stays valid. */
const validMs = 15_000;

/**
 * The agents being drained. Their instances are replaced elsewhere, as in a rolling upgrade. The client must repeat its
 * request, so a drain expires if the client stops, and resumes after a leader failover.
 */
export class LeavingAgents {
  private readonly untilMs = new Map<string, number>();

  add(agentId: string, nowMs = Date.now()): void {
    this.untilMs.set(agentId, nowMs + validMs);
  }

  /** Agents are deactivated before a drain, so an offer means that the agent is back in service. */
  offered(agentId: string): void {
    if (this.untilMs.has(agentId)) this.untilMs.set(agentId, 0);
  }

  /** Forgets the drains that have ended. @returns whether there were any, which may have left surplus instances */
  expire(nowMs: number): boolean {
    const before = this.untilMs.size;
    for (const [id, until] of this.untilMs) if (until < nowMs) this.untilMs.delete(id);
    return this.untilMs.size < before;
  }

  /** Whether the instance must be replaced elsewhere. One with persistent volumes needs a copy of its data instead. */
  mustMove({ agentId, volumes }: Pick<Instance, "agentId" | "volumes">, nowMs = Date.now()): boolean {
    return volumes === undefined && (this.untilMs.get(agentId) ?? 0) >= nowMs;
  }
}
