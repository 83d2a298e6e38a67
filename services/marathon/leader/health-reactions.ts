import type { Instance } from "@drover/lib/marathon/model/instance";
import type { HealthCheck } from "@drover/lib/marathon/types";
import type { Health } from "../health/health";
import type { HealthListener } from "../health/health-monitor";
import type { LeaderContext } from "./context";
import type { InstanceTracker } from "./instance-tracker";
import { checkName } from "./task-failure";

interface Context extends LeaderContext {
  readonly tracker: InstanceTracker;
}

/** Reacts to health check results: publishes events, advances deployments and replaces unhealthy tasks. */
export class HealthReactions implements HealthListener {
  constructor(private readonly context: Context) {}

  onFailed(instance: Instance, healthCheck: HealthCheck): void {
    const { id: instanceId, taskId, appId } = instance;
    this.context.events.publish("failed_health_check_event", { appId, taskId, instanceId, healthCheck });
  }

  onChanged(instance: Instance, alive: boolean): void {
    const { events, health, controller } = this.context;
    const { id: instanceId, taskId, appId, version } = instance;
    events.publish("health_status_changed_event", { appId, instanceId, taskId, version, alive });
    const healthy = health.isHealthy(instanceId) ?? null;
    events.publish("instance_health_changed_event", { instanceId, runSpecId: appId, healthy, runSpecVersion: version });
    controller.advanceSoon();
  }

  /** Replaces the task, with the usual launch backoff. */
  onFailureLimit(instance: Instance, check: HealthCheck, health: Health): void {
    const { definitions, queue, events, log, tracker, watch } = this.context;
    const { id: instanceId, taskId, appId, version, host, agentId: slaveId } = instance;
    const reason = `${checkName(check)} failed ${health.consecutiveFailures} times: ${health.lastFailureCause}`;
    log.warn({ taskId, reason }, "killing an unhealthy task");
    events.publish("unhealthy_instance_kill_event", { appId, taskId, instanceId, version, reason, host, slaveId });
    const app = definitions.of(instance);
    if (app) queue.rateLimiter.failed(app, Date.now());
    watch(tracker.stopUnhealthy(instance, reason));
  }
}
