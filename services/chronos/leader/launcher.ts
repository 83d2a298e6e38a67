import { blockVolumesOf, needsAny } from "@drover/lib/chronos/model/block-volumes";
import type { JobRecord } from "@drover/lib/chronos/model/run";
import type { Confinement } from "@drover/lib/framework/confinement";
import type { Logger } from "@drover/lib/log";
import type { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import { plainResources, takeScalar } from "@drover/lib/mesos/take-resources";
import type { Offer, Resource, TaskInfo } from "@drover/lib/mesos/types";
import { satisfiesConstraint } from "../placement/constraints";
import { taskInfo } from "../placement/task-info";
import type { JobRegistry } from "./job-registry";
import { launched, mayRun } from "./run-rules";

export interface LauncherOptions {
  registry: JobRegistry;
  driver: SchedulerDriver;
  /** `--mesos_role` */
  role: string;
  /** `--decline_offer_duration`; defaults to Mesos' own value */
  declineMs?: number;
  /** `--secrets_key` */
  secretsKey?: string;
  confinement?: Confinement;
  log: Logger;
  watch: (work: Promise<unknown>) => void;
}

interface OpenOffer {
  offer: Offer;
  left: readonly Resource[];
  launches: { name: string; task: TaskInfo }[];
}

/** Matches offers to queued runs, and declines the rest. */
export class Launcher {
  constructor(private readonly options: LauncherOptions) {}

  onOffers(offers: readonly Offer[]): void {
    this.options.watch(this.respond(offers));
  }

  /** Stores runs as launched before contacting Mesos, so that a new leader knows every task. */
  private async respond(offers: readonly Offer[]): Promise<void> {
    const { registry, role, log } = this.options;
    const open: OpenOffer[] = offers.map((offer) => ({
      offer,
      left: plainResources(offer.resources, new Set(["*", role])),
      launches: [],
    }));
    const stored = registry.changeEach((draft) => {
      const inUse = registry.volumesInUse();
      for (const record of queuedRecords(registry)) {
        if (!mayRun(record)) {
          draft.put(withoutQueued(record));
          continue;
        }
        const place = needsAny(record.job, inUse) ? undefined : this.place(record, open);
        if (place === undefined) continue;
        draft.put(launched(record, place.offer.agent_id.value, Date.now()));
        for (const volume of blockVolumesOf(record.job)) inUse.add(volume);
      }
    });
    await stored;
    // All calls are issued at once. A kill that overtook its launch would be answered TASK_LOST and free the volumes.
    const responses = open.map(({ offer, launches }) =>
      this.send(offer, launches).catch((error: Error) => {
        // The subscription was lost, and the offer with it. Reconciliation shows whether the launch arrived.
        log.warn({ offer: offer.id.value, error: error.message }, "cannot respond to offer");
      }),
    );
    await Promise.all(responses);
  }

  private async send(offer: Offer, launches: OpenOffer["launches"]): Promise<void> {
    const { driver, declineMs, log } = this.options;
    if (launches.length === 0) {
      await driver.decline([offer.id], declineMs === undefined ? undefined : { refuse_seconds: declineMs / 1000 });
      return;
    }
    for (const { task } of launches) log.info({ taskId: task.task_id.value, host: offer.hostname }, "launching");
    const tasks = launches.map(({ task }) => task);
    await driver.accept([offer.id], [{ type: "LAUNCH", launch: { task_infos: tasks } }], { refuse_seconds: 0 });
  }

  private place(record: JobRecord, open: OpenOffer[]): OpenOffer | undefined {
    const { job, activity } = record;
    if (activity.queued === undefined) return undefined;
    for (const place of open) {
      if (!job.constraints.every((constraint) => satisfiesConstraint(constraint, place.offer))) continue;
      const taken = takeAll(place.left, { cpus: job.cpus, mem: job.mem, disk: job.disk });
      if (taken === undefined) continue;
      place.left = taken.left;
      const placement = { job, run: activity.queued, offer: place.offer, resources: taken.taken };
      const task = taskInfo(placement, this.options.secretsKey, this.options.confinement);
      place.launches.push({ name: job.name, task });
      return place;
    }
    return undefined;
  }
}

/** High priority first, then oldest first. */
function queuedRecords(registry: JobRegistry): JobRecord[] {
  const key = ({ job, activity }: JobRecord) => [job.highPriority ? 0 : 1, activity.queued?.queuedAtMs ?? 0] as const;
  return registry
    .all()
    .filter(({ activity }) => activity.queued)
    .sort((a, b) => key(a)[0] - key(b)[0] || key(a)[1] - key(b)[1]);
}

function withoutQueued({ job, activity }: JobRecord): JobRecord {
  const { queued: _, ...rest } = activity;
  return { job, activity: rest };
}

function takeAll(
  resources: readonly Resource[],
  amounts: Record<string, number>,
): { taken: Resource[]; left: readonly Resource[] } | undefined {
  let left = resources;
  const taken: Resource[] = [];
  for (const [name, amount] of Object.entries(amounts)) {
    const step = takeScalar(left, name, amount);
    if (step === undefined) return undefined;
    taken.push(...step.taken);
    left = step.left;
  }
  return { taken, left };
}
