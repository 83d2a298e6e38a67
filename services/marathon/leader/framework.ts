import type { OfferFlow } from "@drover/lib/framework/revive-offers";
import type { Logger } from "@drover/lib/log";
import { type Instance, liveTaskIdsOf } from "@drover/lib/marathon/model/instance";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import type { Event, FrameworkInfo, Offer, Operation } from "@drover/lib/mesos/types";
import type { EventBus } from "../events/event-bus";
import { mesosCredentials, type Settings } from "../settings";
import { type AgentResources, fetchAgentResources } from "./agent-resources";

export interface FrameworkListener {
  /** Called after every subscription, with the id that the master confirmed or assigned. */
  onSubscribed(id: string): void;
  onEvent(event: Event): void;
  /** The master has permanently rejected this framework. */
  onRejected(message: string): void;
}

export interface FrameworkOptions {
  settings: Settings;
  detector: MasterDetector;
  /** The id stored by a previous leader. */
  frameworkId?: string;
  /** In addition to `--mesos_role`. */
  roles: readonly string[];
  events: EventBus;
  log: Logger;
  listener: FrameworkListener;
}

/** Younger tasks are not reconciled, because their launch may not have reached the master. */
const reconcileAgeMs = 5_000;

/** Marathon as a Mesos framework. */
export class Framework implements OfferFlow {
  private readonly driver: SchedulerDriver;
  private hasSubscribed = false;
  /** Roles are kept until the next leader, because reservations are only offered to their role. */
  private readonly roles: Set<string>;
  /** How many roles the master has accepted. */
  private knownRoles: number;

  constructor(private readonly options: FrameworkOptions) {
    const { settings, detector, frameworkId } = options;
    const credentials = mesosCredentials(settings);
    this.roles = new Set([settings.mesos_role, ...options.roles]);
    this.knownRoles = this.roles.size;
    this.driver = new SchedulerDriver({
      detector,
      framework: frameworkInfo(settings, [...this.roles], frameworkId),
      suppressedRoles: [...this.roles],
      ...(credentials ? { credentials } : {}),
      listener: {
        onEvent: (event) => this.onEvent(event),
        onDisconnected: (reason) => this.onDisconnected(reason),
        onFatal: (message) => options.listener.onRejected(message),
      },
    });
  }

  get id(): string | undefined {
    return this.driver.frameworkId;
  }

  get masterUrl(): string | undefined {
    return this.driver.masterUrl;
  }

  start(): void {
    this.driver.start();
  }

  stop(): void {
    this.driver.stop();
  }

  /** Subscribes to additional roles. */
  addRoles(roles: Iterable<string>): void {
    for (const role of roles) this.roles.add(role);
    if (this.roles.size > this.knownRoles) void this.updateRoles();
  }

  private async updateRoles(): Promise<void> {
    const roles = [...this.roles];
    try {
      await this.driver.updateFramework(frameworkInfo(this.options.settings, roles, this.id));
      this.knownRoles = roles.length;
    } catch (error) {
      this.options.log.warn(
        { roles, error: (error as Error).message },
        "cannot update roles; retrying after reconnecting",
      );
    }
  }

  /** The remaining resources are offered again at once, because more tasks may be waiting than one offer may launch. */
  accept(offer: Offer, operations: Operation[]): Promise<void> {
    return this.driver.accept([offer.id], operations, { refuse_seconds: 0 });
  }

  /** @param refuseMs how long the master withholds these resources */
  decline(offer: Offer, refuseMs: number): Promise<void> {
    return this.driver.decline([offer.id], { refuse_seconds: refuseMs / 1000 });
  }

  revive: OfferFlow["revive"] = () => this.driver.revive();

  suppress: OfferFlow["suppress"] = () => this.driver.suppress();

  kill = (taskId: string, agentId: string): Promise<void> => this.driver.kill(taskId, agentId);

  acknowledge: SchedulerDriver["acknowledge"] = (status) => this.driver.acknowledge(status);

  /** Reconciles these instances explicitly, then implicitly to discover unknown tasks. */
  async reconcile(instances: readonly Instance[]): Promise<void> {
    const latest = new Date(Date.now() - reconcileAgeMs).toISOString();
    const known = instances.filter(({ stagedAt, state }) => stagedAt <= latest && state !== "RESERVED");
    if (known.length > 0) await this.reconcileTasks(known);
    await this.driver.reconcile([]);
  }

  /** Requests the state of these instances' current or last tasks. */
  reconcileTasks(instances: readonly Instance[]): Promise<void> {
    return this.driver.reconcile(
      instances.flatMap((instance) => liveTaskIdsOf(instance).map((taskId) => ({ taskId, agentId: instance.agentId }))),
    );
  }

  /** @throws Error if there is no leading master or the query fails */
  async agents(): Promise<AgentResources[]> {
    if (this.masterUrl === undefined) throw new Error("Marathon is not connected to a master");
    return fetchAgentResources(this.masterUrl, mesosCredentials(this.options.settings));
  }

  private onEvent(event: Event): void {
    const { events, log, listener } = this.options;
    if (event.type === "SUBSCRIBED") {
      const frameworkId = event.subscribed.framework_id.value;
      const master = this.driver.masterUrl;
      log.info({ frameworkId, master }, "subscribed");
      const name = this.hasSubscribed ? "scheduler_reregistered_event" : "scheduler_registered_event";
      this.hasSubscribed = true;
      events.publish(name, { frameworkId, master });
      if (this.roles.size > this.knownRoles) void this.updateRoles();
      listener.onSubscribed(frameworkId);
    } else {
      listener.onEvent(event);
    }
  }

  private onDisconnected(reason: string): void {
    this.options.log.warn({ reason }, "subscription lost");
    this.options.events.publish("scheduler_disconnected_event", { frameworkId: this.id, reason });
  }
}

function frameworkInfo(settings: Settings, roles: string[], id: string | undefined): FrameworkInfo {
  const principal = settings.mesos_authentication_principal;
  const optional = [
    ...(settings.enable_features.has("task_killing") ? ["TASK_KILLING_STATE"] : []),
    ...(settings.enable_features.has("gpu_resources") ? ["GPU_RESOURCES"] : []),
  ];
  return {
    ...(id ? { id: { value: id } } : {}),
    user: settings.mesos_user,
    name: settings.framework_name,
    failover_timeout: settings.failover_timeout,
    checkpoint: settings.checkpoint,
    roles,
    hostname: settings.hostname,
    webui_url: settings.webui_url ?? `http://${settings.hostname}:${settings.http_port}`,
    ...(principal ? { principal } : {}),
    capabilities: ["MULTI_ROLE", "PARTITION_AWARE", "REGION_AWARE", "RESERVATION_REFINEMENT", ...optional].map(
      (type) => ({ type }),
    ),
  };
}
