import type { Instance } from "@drover/lib/marathon/model/instance";
import type { ReleaseRequest } from "../state/store";
import type { LeaderContext } from "./context";

/** How long a request stays valid while its agent does not offer the volumes. */
const validMs = 30 * 24 * 3_600_000;

/** How long a request is repeated after it was sent, in case Mesos dropped the operation. */
const repeatMs = 3_600_000;

/** The instances whose persistent volumes a user has asked to destroy. Marathon destroys no others. */
export class ReleaseList {
  private readonly requests = new Map<string, { expiresAtMs: number; isSent: boolean }>();
  private readonly reported = new Set<string>();

  constructor(private readonly context: Pick<LeaderContext, "store" | "log" | "watch" | "instances">) {}

  /** Continues the requests of the previous leader. */
  restore(requests: readonly ReleaseRequest[]): void {
    for (const request of requests) this.remember(request);
  }

  /** The volumes are destroyed once the instance is gone and its agent offers them. Resolves when the request is stored. */
  request({ id, role }: Pick<Instance, "id" | "role">): Promise<void> {
    const request = { instanceId: id, role, requestedAt: new Date().toISOString() };
    this.remember(request);
    return this.context.store.saveRelease(request);
  }

  /** Withdraws a request, for example because the deleted app was restored before its task exited. */
  async cancel(instanceId: string): Promise<void> {
    if (this.requests.delete(instanceId)) await this.context.store.removeRelease(instanceId);
  }

  has(instanceId: string): boolean {
    return this.requests.has(instanceId);
  }

  /** The operations that destroy the volumes are being sent to Mesos. */
  sent(instanceId: string): void {
    this.requests.set(instanceId, { expiresAtMs: Date.now() + repeatMs, isSent: true });
    this.context.watch(this.context.store.removeRelease(instanceId));
  }

  /** The instances whose volumes need an offer, however long their agent is away. Also drops expired requests. */
  pending(nowMs = Date.now()): string[] {
    const pending: string[] = [];
    for (const [id, request] of this.requests) {
      if (request.expiresAtMs < nowMs) this.context.watch(this.cancel(id));
      else if (!request.isSent && !this.context.instances.get(id)) pending.push(id);
    }
    return pending;
  }

  /** Logs, once per leader, that volumes without an instance are kept. */
  reportKept(instanceId: string, host: string, persistenceIds: readonly string[]): void {
    if (this.reported.has(instanceId)) return;
    this.reported.add(instanceId);
    this.context.log.warn(
      { instanceId, host, persistenceIds },
      `keeping persistent volumes that belong to no app; to destroy them, send DELETE /v2/persistent-volumes/${instanceId}`,
    );
  }

  private remember({ instanceId, requestedAt }: ReleaseRequest): void {
    const expiresAtMs = Date.parse(requestedAt) + validMs;
    this.requests.set(instanceId, { expiresAtMs, isSent: false });
  }
}
