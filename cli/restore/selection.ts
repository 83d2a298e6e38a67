import { isWithin } from "@drover/lib/marathon/model/path-id";

/** What the user asked to restore. Without apps, jobs, volumes or the shared volume, it is everything. */
export interface Selection {
  /** Absolute ids of apps, pods or groups. */
  apps: readonly string[];
  jobs: readonly string[];
  volumes: readonly string[];
  sharedVolume: boolean;
  /** Names to leave alone, such as `app:/db` or `volume:pgdata`. */
  skip: readonly string[];
  /** Names of data that may be deleted. */
  deleteData: readonly string[];
  /** Removes selected apps, pods and jobs that are not in the backup. */
  prune: boolean;
}

export function isEverything({ apps, jobs, volumes, sharedVolume }: Selection): boolean {
  return apps.length + jobs.length + volumes.length === 0 && !sharedVolume;
}

/** Whether an app, pod or group is selected. Naming a group selects or skips everything in it. */
export function selectsApp(selection: Selection, id: string): boolean {
  const isSkipped = selection.skip.some((name) => name.startsWith("app:") && isWithin(id, name.slice("app:".length)));
  return !isSkipped && (isEverything(selection) || selection.apps.some((named) => isWithin(id, named)));
}

export function selectsJob(selection: Selection, name: string): boolean {
  return !selection.skip.includes(`job:${name}`) && (isEverything(selection) || selection.jobs.includes(name));
}
