import type { OfferInterest } from "@drover/lib/framework/revive-offers";
import type { Logger } from "@drover/lib/log";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunningDeployment } from "../deployments/running-deployment";
import type { EventBus } from "../events/event-bus";
import type { HealthMonitor } from "../health/health-monitor";
import type { ReadinessMonitor } from "../health/readiness-monitor";
import type { Settings } from "../settings";
import type { Store } from "../state/store";
import type { Definitions } from "./definitions";
import type { DesiredState } from "./desired-state";
import type { Framework } from "./framework";
import type { InstanceRegistry } from "./instance-registry";
import type { KillService } from "./kill-service";
import type { LaunchQueue } from "./launch-queue";
import type { LeavingAgents } from "./leaving-agents";

/** What the components ask of the app controller, which drives them all. */
interface Controller {
  advanceSoon(): void;
  announceStep(deployment: RunningDeployment): void;
  isServing(instance: Instance): boolean;
  prune(id: string): void;
}

/**
 * What every component of the leader may use. Each one adds the other components that it needs, and may use them only
 * after all are constructed.
 */
export interface LeaderContext {
  readonly settings: Settings;
  readonly log: Logger;
  readonly events: EventBus;
  readonly store: Store;
  readonly framework: Framework;
  readonly interest: OfferInterest;
  readonly state: DesiredState;
  readonly instances: InstanceRegistry;
  readonly definitions: Definitions;
  readonly queue: LaunchQueue;
  readonly leaving: LeavingAgents;
  readonly health: HealthMonitor;
  readonly readiness: ReadinessMonitor;
  readonly killer: KillService;
  readonly controller: Controller;
  /** Tracks background work. If it fails, this instance gives up leadership. */
  readonly watch: (work: Promise<unknown>) => void;
}
