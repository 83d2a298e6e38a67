import type { Instance } from "@drover/lib/marathon/model/instance";

/** How long an agent counts as leaving after somebody has last said so. */
const validMs = 15_000;

/**
 * Agents that somebody empties: instances there are replaced by others elsewhere, as in an upgrade of their apps. It has
 * to be said again and again, and so ends by itself when whoever empties the agent gives up, and survives a new leader.
 */
export class LeavingAgents {
  private readonly untilMs = new Map<string, number>();

  add(agentId: string, nowMs = Date.now()): void {
    for (const [id, until] of this.untilMs) if (until < nowMs) this.untilMs.delete(id);
    this.untilMs.set(agentId, nowMs + validMs);
  }

  /** An agent whose resources are offered is in service again: an operator who empties it has deactivated it before. */
  offered(agentId: string): void {
    this.untilMs.delete(agentId);
  }

  /** True when another instance is to take the place of this one. Volumes that lie on an agent can't leave it. */
  mustLeave({ agentId, volumes }: Pick<Instance, "agentId" | "volumes">, nowMs = Date.now()): boolean {
    return volumes === undefined && (this.untilMs.get(agentId) ?? 0) >= nowMs;
  }
}
