import type { MasterDetector } from "../mesos/master-detector";
import { SchedulerDriver } from "../mesos/scheduler";
import type { Event, FrameworkInfo, Offer, Resource, TaskInfo, TaskStatus } from "../mesos/types";
import { waitFor } from "./wait";

/** A framework that records its events and, by default, acknowledges updates. */
export class TestFramework {
  readonly events: Event[] = [];
  readonly driver: SchedulerDriver;
  acknowledges = true;
  fatal: string | undefined;

  constructor(detector: MasterDetector, info: Partial<FrameworkInfo> = {}) {
    this.driver = new SchedulerDriver({
      detector,
      framework: { user: "root", name: "test", failover_timeout: 60, checkpoint: true, ...info },
      listener: {
        onEvent: (event) => {
          this.events.push(event);
          if (event.type === "UPDATE" && this.acknowledges) {
            this.driver.acknowledge(event.update.status).catch(() => {});
          }
        },
        onFatal: (message) => {
          this.fatal = message;
        },
      },
    });
    this.driver.start();
  }

  /** Waits for the first matching event at or after the index `from`. */
  event<Type extends Event["type"]>(
    type: Type,
    matches: (event: Extract<Event, { type: Type }>) => boolean = () => true,
    from = 0,
    timeoutMs = 10_000,
  ): Promise<Extract<Event, { type: Type }>> {
    const isWanted = (event: Event): event is Extract<Event, { type: Type }> =>
      event.type === type && matches(event as Extract<Event, { type: Type }>);
    return waitFor(`the event ${type}`, () => this.events.slice(from).find(isWanted), timeoutMs);
  }

  async offer(matches: (offer: Offer) => boolean = () => true, from = 0): Promise<Offer> {
    const event = await this.event("OFFERS", ({ offers }) => offers.offers.some(matches), from, 30_000);
    const offer = event.offers.offers.find(matches);
    if (!offer) {
      throw new Error("the event has no matching offer");
    }
    return offer;
  }

  async status(taskId: string, state: string, from = 0, timeoutMs = 10_000): Promise<TaskStatus> {
    const matches = ({ update }: Extract<Event, { type: "UPDATE" }>) =>
      update.status.task_id.value === taskId && update.status.state === state;
    return (await this.event("UPDATE", matches, from, timeoutMs)).update.status;
  }

  async launch(offer: Offer, ...tasks: TaskInfo[]): Promise<void> {
    await this.driver.accept([offer.id], [{ type: "LAUNCH", launch: { task_infos: tasks } }], { refuse_seconds: 0 });
  }
}

export function task(id: string, offer: Offer, resources: Resource[]): TaskInfo {
  return { name: id, task_id: { value: id }, agent_id: offer.agent_id, resources, command: { value: "sleep 1000" } };
}
