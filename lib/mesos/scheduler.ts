import { Agent } from "node:http";
import { basicHeader } from "../credentials";
import { readBody } from "../http/body";
import type { LeadingMaster, MasterDetector } from "./master-detector";
import { MesosHttpError, postJson, readRecords } from "./stream";
import type { Call, Event, Filters, FrameworkInfo, KillPolicy, Operation, TaskStatus, Value } from "./types";

export interface SchedulerListener {
  /** Receives every event in order, including HEARTBEAT, ERROR, and SUBSCRIBED after each subscription. */
  onEvent(event: Event): void;
  /** The subscription ended and all held offers are invalid. The driver resubscribes automatically. */
  onDisconnected?(reason: string): void;
  /** The master rejected the framework (an ERROR event, or 4xx on SUBSCRIBE). The driver has stopped. */
  onFatal(message: string): void;
}

export interface SchedulerOptions {
  detector: MasterDetector;
  /** Set `id` to fail over. The driver keeps the id from SUBSCRIBED. */
  framework: FrameworkInfo;
  suppressedRoles?: string[];
  /**
   * HTTP basic credentials. The principal must be the framework's and can never change. A master knows only one secret
   * per principal, so during a rotation pass both, one per line. They are tried in turn.
   */
  credentials?: { principal: string; secret: string };
  listener: SchedulerListener;
}

/** `Call` without `framework_id`, which the driver adds. */
type Body = Call extends infer Each ? (Each extends Call ? Omit<Each, "framework_id"> : never) : never;

interface Subscription {
  url: string;
  streamId: string;
}

const PATH = "/api/v1/scheduler";
const FIRST_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 5000;
/** The connection is dropped after this many missed heartbeats. */
const MISSED_HEARTBEATS = 3;
const DEFAULT_HEARTBEAT_SECONDS = 15;
const MAX_CALL_RESPONSE_BYTES = 1024 * 1024;

/**
 * A client for the v1 scheduler API. Stays subscribed to the leading master across failovers and broken connections,
 * and sends calls on the current subscription.
 */
export class SchedulerDriver {
  /** One connection, so that calls arrive in the order they were made. */
  private readonly calls = new Agent({ keepAlive: true, maxSockets: 1 });
  private framework: FrameworkInfo;
  private suppressedRoles: string[];
  private leader: LeadingMaster | undefined;
  private subscription: Subscription | undefined;
  private attempt: AbortController | undefined;
  private backoffMs = FIRST_BACKOFF_MS;
  private retry: NodeJS.Timeout | undefined;
  private stopWatching: (() => void) | undefined;
  private stopped = false;
  /** The secret in use comes first. */
  private readonly secrets: string[];
  /** How many secrets in a row this leader has rejected. */
  private rejections = 0;

  constructor(private readonly options: SchedulerOptions) {
    this.framework = options.framework;
    this.secrets = options.credentials?.secret.split("\n") ?? [];
    this.suppressedRoles = options.suppressedRoles ?? [];
  }

  /** The id that the master assigned; undefined before the first SUBSCRIBED. */
  get frameworkId(): string | undefined {
    return this.framework.id?.value;
  }

  get isSubscribed(): boolean {
    return this.subscription !== undefined;
  }

  get streamId(): string | undefined {
    return this.subscription?.streamId;
  }

  /** The URL of the current subscription, for example `http://10.0.0.1:5050/…`. */
  get masterUrl(): string | undefined {
    return this.subscription?.url;
  }

  start(): void {
    this.stopWatching = this.options.detector.watch((leader) => {
      this.leader = leader;
      this.rejections = 0;
      this.backoffMs = FIRST_BACKOFF_MS;
      this.attempt?.abort(new Error("the leading master changed"));
      this.schedule(0);
    });
  }

  /** Closes the connection. The framework stays registered until its failover timeout (see {@link teardown}). */
  stop(): void {
    this.stopped = true;
    this.stopWatching?.();
    clearTimeout(this.retry);
    this.attempt?.abort(new Error("the driver was stopped"));
    this.calls.destroy();
  }

  accept(offerIds: Value[], operations: Operation[], filters?: Filters): Promise<void> {
    return this.call({ type: "ACCEPT", accept: { offer_ids: offerIds, operations, filters } });
  }

  decline(offerIds: Value[], filters?: Filters): Promise<void> {
    return this.call({ type: "DECLINE", decline: { offer_ids: offerIds, filters } });
  }

  kill(taskId: string, agentId?: string, killPolicy?: KillPolicy): Promise<void> {
    const agent = agentId === undefined ? undefined : { value: agentId };
    return this.call({ type: "KILL", kill: { task_id: { value: taskId }, agent_id: agent, kill_policy: killPolicy } });
  }

  /** Acknowledges an update if it has a uuid. Other updates need no acknowledgement. */
  async acknowledge(status: TaskStatus): Promise<void> {
    if (status.uuid !== undefined && status.agent_id !== undefined) {
      const { agent_id, task_id, uuid } = status;
      await this.call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    }
  }

  /** Requests the states of these tasks, or of all tasks if the list is empty. */
  reconcile(tasks: { taskId: string; agentId?: string }[]): Promise<void> {
    const list = tasks.map(({ taskId, agentId }) => ({
      task_id: { value: taskId },
      ...(agentId === undefined ? {} : { agent_id: { value: agentId } }),
    }));
    return this.call({ type: "RECONCILE", reconcile: { tasks: list } });
  }

  /** Clears the offer filters and suppression of these roles, or of all roles if the list is empty. */
  revive(roles: string[] = []): Promise<void> {
    this.suppressedRoles = roles.length === 0 ? [] : this.suppressedRoles.filter((role) => !roles.includes(role));
    return this.call({ type: "REVIVE", revive: { roles } });
  }

  /** Suppresses offers for these roles, or for all roles if the list is empty. Persists across resubscriptions. */
  suppress(roles: string[] = []): Promise<void> {
    const all = this.framework.roles ?? [this.framework.role ?? "*"];
    this.suppressedRoles = [...new Set([...this.suppressedRoles, ...(roles.length === 0 ? all : roles)])];
    return this.call({ type: "SUPPRESS", suppress: { roles } });
  }

  message(agentId: string, executorId: string, data: Buffer): Promise<void> {
    const message = { agent_id: { value: agentId }, executor_id: { value: executorId }, data: data.toString("base64") };
    return this.call({ type: "MESSAGE", message });
  }

  /** Updates the mutable FrameworkInfo fields. Later subscriptions use the new values. */
  async updateFramework(framework: FrameworkInfo): Promise<void> {
    const next = { ...framework, id: this.framework.id };
    const update = { framework_info: next, suppressed_roles: this.suppressedRoles };
    await this.call({ type: "UPDATE_FRAMEWORK", update_framework: update });
    this.framework = next;
  }

  /** Removes the framework, which kills all its tasks, and stops the driver. */
  async teardown(): Promise<void> {
    await this.call({ type: "TEARDOWN" });
    this.stop();
  }

  /**
   * Sends a call on the current subscription. A failed call may be retried after the next SUBSCRIBED.
   * @throws MesosHttpError if the master rejects the call
   * @throws Error if not subscribed, or on a network error, which ends the subscription and invalidates all offers
   */
  async call(body: Body): Promise<void> {
    const subscription = this.subscription;
    if (!subscription) {
      throw new Error(`${body.type} cannot be sent: the framework is not subscribed`);
    }
    const headers = { ...this.authorization(), "Mesos-Stream-Id": subscription.streamId };
    const call = { ...body, framework_id: this.framework.id };
    try {
      const { response } = await postJson(subscription.url, call, { agent: this.calls, headers });
      await readBody(response, MAX_CALL_RESPONSE_BYTES);
    } catch (error) {
      // The call may not have arrived, and its offer would then stay allocated forever.
      if (!(error instanceof MesosHttpError) && subscription === this.subscription) {
        this.attempt?.abort(new Error(`${body.type} could not be delivered: ${(error as Error).message}`));
      }
      throw error;
    }
  }

  private schedule(delayMs: number): void {
    clearTimeout(this.retry);
    if (!this.stopped) {
      this.retry = setTimeout(() => void this.subscribe(), delayMs);
    }
  }

  private async subscribe(): Promise<void> {
    if (this.attempt || !this.leader || this.stopped) {
      return; // the next attempt starts when the current one ends or a leader is found
    }
    const attempt = new AbortController();
    this.attempt = attempt;
    let reason = "the master closed the stream";
    try {
      await this.followStream(this.leader, attempt.signal);
    } catch (error) {
      const failure = attempt.signal.aborted ? attempt.signal.reason : error;
      reason = (failure as Error).message;
      if (failure instanceof MesosHttpError && [400, 401, 403].includes(failure.status)) {
        if (failure.status === 401 && ++this.rejections < this.secrets.length)
          this.secrets.push(...this.secrets.splice(0, 1));
        else this.fail(reason);
      }
    }
    this.attempt = undefined;
    if (this.subscription) {
      this.subscription = undefined;
      this.options.listener.onDisconnected?.(reason);
    }
    this.schedule(attempt.signal.aborted ? 0 : this.nextBackoffMs());
  }

  private async followStream(leader: LeadingMaster, signal: AbortSignal): Promise<void> {
    const { ip, port } = leader.address;
    const id = this.framework.id;
    const subscribe = { framework_info: this.framework, suppressed_roles: this.suppressedRoles };
    const call: Call = { type: "SUBSCRIBE", subscribe, ...(id ? { framework_id: id } : {}) };
    // Use a dedicated connection: the master detects a disconnected framework when it closes.
    const headers = { ...this.authorization(), Connection: "close" };
    const { response, url } = await postJson(`http://${ip}:${port}${PATH}`, call, {
      agent: undefined,
      headers,
      signal,
    });
    const streamId = response.headers["mesos-stream-id"];
    if (typeof streamId !== "string") {
      response.destroy();
      throw new Error(`${url} responded without Mesos-Stream-Id: is it a Mesos master?`);
    }
    let heartbeatSeconds = DEFAULT_HEARTBEAT_SECONDS;
    const onRecord = (record: unknown) => {
      const event = record as Event;
      if (event.type === "SUBSCRIBED") {
        heartbeatSeconds = event.subscribed.heartbeat_interval_seconds ?? DEFAULT_HEARTBEAT_SECONDS;
        this.framework = { ...this.framework, id: event.subscribed.framework_id };
        this.subscription = { url, streamId };
        this.rejections = 0;
        this.backoffMs = FIRST_BACKOFF_MS;
      }
      if (!this.stopped) {
        this.options.listener.onEvent(event);
      }
      if (event.type === "ERROR") {
        this.fail(event.error.message);
      }
    };
    await readRecords(response, onRecord, () => heartbeatSeconds * 1000 * MISSED_HEARTBEATS);
  }

  private fail(message: string): void {
    if (!this.stopped) {
      this.stop();
      this.options.listener.onFatal(message);
    }
  }

  private nextBackoffMs(): number {
    const ms = this.backoffMs * (0.5 + Math.random() / 2);
    this.backoffMs = Math.min(this.backoffMs * 2, MAX_BACKOFF_MS);
    return ms;
  }

  private authorization(): { Authorization?: string } {
    const { credentials } = this.options;
    const [password = ""] = this.secrets;
    return credentials ? { Authorization: basicHeader({ user: credentials.principal, password }) } : {};
  }
}
