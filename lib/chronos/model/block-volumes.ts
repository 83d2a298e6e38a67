import { blockDrivers, namedVolumesIn } from "../../framework/docker-volumes";
import type { Job } from "./job";
import type { ActiveRun } from "./run";

/** The names of the block volumes that a job mounts. A named volume without a driver counts, because it may be one. */
export function blockVolumesOf({ container }: Job): string[] {
  const declared = (container?.volumes ?? []).flatMap(({ external }) =>
    external ? [{ name: external.name.toLowerCase(), driver: external.provider }] : [],
  );
  const names = [...declared, ...namedVolumesIn(container?.parameters)]
    .filter(({ driver }) => !driver || blockDrivers.includes(driver))
    .map(({ name }) => name);
  return [...new Set(names)];
}

/** The block volumes that a run's task has mounted. Earlier releases did not record them with the run. */
export function volumesHeldBy(run: ActiveRun, job: Job): string[] {
  return run.awaitsReport ? [] : (run.volumes ?? blockVolumesOf(job));
}

/** Whether the job mounts one of these block volumes. */
export function needsAny(job: Job, volumes: ReadonlySet<string>): boolean {
  return blockVolumesOf(job).some((name) => volumes.has(name));
}
