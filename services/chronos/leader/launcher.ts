import type { ResourceName, RunWait } from "@drover/lib/chronos/job-status";
import { blockVolumesOf, needsAny } from "@drover/lib/chronos/model/block-volumes";
import type { Job } from "@drover/lib/chronos/model/job";
import type { JobRecord, QueuedRun } from "@drover/lib/chronos/model/run";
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

const resourceNames: readonly ResourceName[] = ["cpus", "mem", "disk"];

interface OpenOffer {
  offer: Offer;
  left: readonly Resource[];
  launches: { name: string; task: TaskInfo }[];
}

/** Matches offers to queued runs, and declines the rest. */
export class Launcher {
  /** For each queued run, what the latest offer of each agent lacked. */
  private readonly misses = new WeakMap<QueuedRun, Map<string, ResourceName[] | "constraints">>();

  constructor(private readonly options: LauncherOptions) {}

  /** Why no offer has fitted a queued run so far. */
  whyUnplaced({ cpus, mem, disk, constraints }: Job, run: QueuedRun): RunWait {
    const misses = [...(this.misses.get(run)?.values() ?? [])];
    const [closest] = misses.filter((miss) => miss !== "constraints").sort((a, b) => a.length - b.length);
    if (misses.length > 0 && closest === undefined) {
      return { kind: "constraints", constraints: constraints.map((constraint) => constraint.join(" ")) };
    }
    return { kind: "resources", needs: { cpus, mem, disk }, short: closest ?? [] };
  }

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
    const misses = this.misses.get(activity.queued) ?? new Map();
    this.misses.set(activity.queued, misses);
    for (const place of open) {
      const isAllowed = job.constraints.every((constraint) => satisfiesConstraint(constraint, place.offer));
      const taken = isAllowed ? takeAll(place.left, { cpus: job.cpus, mem: job.mem, disk: job.disk }) : undefined;
      if (taken === undefined) {
        const short = resourceNames.filter((name) => !takeScalar(place.left, name, job[name]));
        misses.set(place.offer.agent_id.value, isAllowed ? short : "constraints");
        continue;
      }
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
