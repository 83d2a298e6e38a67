import type { Logger } from "@drover/lib/log";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import { SchedulerDriver, type SchedulerListener } from "@drover/lib/mesos/scheduler";
import type { FrameworkInfo } from "@drover/lib/mesos/types";
import { mesosCredentials, type Settings } from "../settings";

export interface FrameworkOptions {
  settings: Settings;
  detector: MasterDetector;
  /** The id stored by a previous leader. */
  frameworkId?: string;
  log: Logger;
  listener: SchedulerListener;
}

/** Creates the scheduler driver, with offers suppressed until they are needed. */
export function createFramework({ settings, detector, frameworkId, log, listener }: FrameworkOptions): SchedulerDriver {
  const credentials = mesosCredentials(settings);
  return new SchedulerDriver({
    detector,
    framework: frameworkInfo(settings, frameworkId),
    suppressedRoles: [settings.mesos_role],
    ...(credentials ? { credentials } : {}),
    listener: {
      ...listener,
      onDisconnected: (reason) => log.warn({ reason }, "subscription lost"),
    },
  });
}

/**
 * Like upstream, not PARTITION_AWARE: a task on an unreachable agent is TASK_LOST and is rerun elsewhere, and Mesos
 * kills the old one if the agent returns. TASK_KILLING_STATE reveals kills that an executor reports as TASK_FINISHED.
 */
function frameworkInfo(settings: Settings, id: string | undefined): FrameworkInfo {
  const principal = settings.mesos_authentication_principal;
  return {
    ...(id ? { id: { value: id } } : {}),
    user: settings.user,
    name: settings.mesos_framework_name,
    failover_timeout: settings.failover_timeout,
    checkpoint: settings.mesos_checkpoint,
    roles: [settings.mesos_role],
    hostname: settings.hostname,
    webui_url: settings.webui_url ?? `http://${settings.hostname}:${settings.http_port}`,
    ...(principal ? { principal } : {}),
    capabilities: [{ type: "MULTI_ROLE" }, { type: "TASK_KILLING_STATE" }],
  };
}
