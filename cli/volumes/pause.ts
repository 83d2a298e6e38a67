import { routeFor } from "@drover/lib/chronos/model/job";
import { isTransient } from "@drover/lib/marathon/error";
import type { App } from "@drover/lib/marathon/types";
import { poll, retry } from "@drover/lib/poll";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Definition } from "../../operations/workloads/definition";
import { Deployer } from "../../operations/workloads/deployer";
import type { JobDefinition } from "../../operations/workloads/job-definition";
import { ServiceUnavailableError } from "../cluster/api";
import type { RunningCluster } from "../cluster/cluster";
import type { Journal, JournalStore } from "../restore/journal";
import { volumesMountedByJob, withoutOverdueRuns } from "../restore/plan-jobs";
import { volumesMountedBy } from "../restore/plan-services";
import { say } from "../terminal/progress";
import type { BlockStorage } from "./block-storage";

/** What work on a volume needs of a cluster. */
export interface VolumeCluster {
  api: Pick<RunningCluster, "name" | "marathon" | "link" | "machineName" | "request">;
  storage: Omit<BlockStorage, "grow" | "removeSnapshot">;
  /** The journal of `drover restore`. While it exists, no backup saves a stopped app or a half-written volume. */
  journal: JournalStore;
  /** Of each wait. */
  timeoutSeconds: number;
}

/** The apps, with their instances, and the jobs that use a volume, including those that an interrupted command stopped. */
export interface Users {
  apps: Record<string, number>;
  jobs: string[];
  /** Whether any of them can write now. */
  areActive: boolean;
}

/** The driver keeps the volume of a container that never started for two minutes. */
const releaseTimeoutMs = 150_000;

const intervalMs = 1_000;
const retrySeconds = 60;

/** Repeats a request across a leader election, which must not leave an app stopped. */
function withRetries<T>(send: () => Promise<T>): Promise<T> {
  const retryIf = (error: unknown): boolean => error instanceof ServiceUnavailableError || isTransient(error);
  return retry(send, { timeoutMs: retrySeconds * 1000, intervalMs, retryIf });
}

const chronos = <T>({ api }: VolumeCluster, method: string, path: string, body?: object): Promise<T> =>
  withRetries(() => api.request<T>("chronos", `/v1/scheduler/${path}`, { method, body }));

const appsAndJobs = (cluster: VolumeCluster): Promise<[App[], JobDefinition[]]> =>
  Promise.all([withRetries(() => cluster.api.marathon.apps()), chronos<JobDefinition[]>(cluster, "GET", "jobs")]);

/** The apps and jobs that mount a volume, and none of the `excluded` ones. */
async function mounting(cluster: VolumeCluster, volume: string, excluded: readonly string[] = []) {
  const [apps, jobs] = await appsAndJobs(cluster);
  const matches = (given: readonly string[]): boolean => {
    const names = given.map((name) => name.toLowerCase());
    return names.includes(volume) && !names.some((name) => excluded.includes(name));
  };
  return {
    apps: apps.filter((app) => matches(volumesMountedBy(app as unknown as Definition))),
    jobs: jobs.filter((job) => matches(volumesMountedByJob(job))),
  };
}

export async function usersOf(cluster: VolumeCluster, volume: string): Promise<Users> {
  const [{ apps, jobs }, { stoppedApps, disabledJobs }] = await Promise.all([
    mounting(cluster, volume),
    cluster.journal.read(),
  ]);
  const counts = apps.map(({ id, instances }) => [id, instances || (stoppedApps[id] ?? 0)] as const);
  return {
    apps: Object.fromEntries(counts.filter(([, instances]) => instances > 0)),
    jobs: jobs.filter(({ name, disabled }) => !disabled || disabledJobs.includes(name)).map(({ name }) => name),
    areActive: apps.some(({ instances }) => instances > 0) || jobs.some(({ disabled }) => !disabled),
  };
}

/** Everything whose definition names a volume, even if it is suspended or disabled. */
export async function ownersOf(cluster: VolumeCluster, volume: string): Promise<Omit<Users, "areActive">> {
  const { apps, jobs } = await mounting(cluster, volume);
  return {
    apps: Object.fromEntries(apps.map(({ id, instances }) => [id, instances])),
    jobs: jobs.map(({ name }) => name),
  };
}

/** @param source what is being written to the volume; undefined once it is whole again */
export async function markIncomplete(
  { journal }: VolumeCluster,
  volume: string,
  source: string | undefined,
): Promise<void> {
  const current = await journal.read();
  const { [volume]: _, ...others } = current.incomplete;
  await journal.write({ ...current, incomplete: source === undefined ? others : { ...others, [volume]: source } });
}

/** For example "the app shop/db and the job report"; empty if there are none. */
export function describeUsers({ apps, jobs }: Omit<Users, "areActive">): string {
  const names = [...Object.keys(apps).map((id) => `the app ${id.slice(1)}`), ...jobs.map((name) => `the job ${name}`)];
  return new Intl.ListFormat("en").format(names);
}

/**
 * Runs `work` while nothing uses a volume. Its users start again even if `work` fails, unless the journal lists the volume
 * as incomplete. The journal also lets the next call start the users that an interrupted one has stopped.
 * @param command the words after `drover volumes` that repeat this work, for the error of a blocked backup
 * @returns the reason for each app that is not healthy afterwards
 */
export async function whilePaused(
  cluster: VolumeCluster,
  volume: string,
  command: string,
  work: () => Promise<void>,
): Promise<string[]> {
  const deployer = new Deployer(cluster.api, { timeoutSeconds: cluster.timeoutSeconds, retrySeconds, progress: say });
  try {
    await pause(cluster, deployer, volume, command);
    await work();
  } catch (error) {
    await resume(cluster, deployer, volume).catch((second: Error) => {
      throw new Error(
        `${(error as Error).message}\nThe users of ${volume} may still be stopped: ${second.message}\nRun the same command again.`,
      );
    });
    throw error;
  }
  const outcomes = await deployer.awaitUp(await resume(cluster, deployer, volume));
  return outcomes.flatMap(({ problem }) => problem ?? []);
}

async function pause(cluster: VolumeCluster, deployer: Deployer, volume: string, command: string): Promise<void> {
  const { api, journal, storage, timeoutSeconds } = cluster;
  const users = await usersOf(cluster, volume);
  const before = await journal.read();
  await journal.write({
    ...before,
    commands: { ...before.commands, [volume]: `drover volumes ${command} -e ${api.name}` },
    stoppedApps: { ...before.stoppedApps, ...users.apps },
    disabledJobs: [...new Set([...before.disabledJobs, ...users.jobs])],
  });
  // A backup checks the journal after it has taken its lock, so one of the two always sees the other.
  if (await journal.isBackupRunning()) {
    say("waiting for a running backup");
    const hasEnded = async () => !(await journal.isBackupRunning());
    if (!(await poll(hasEnded, { timeoutMs: timeoutSeconds * 1000, intervalMs }))) {
      throw new Error(`a backup is still running after ${timeoutSeconds} s. Nothing was changed.`);
    }
  }
  const { apps, jobs } = await mounting(cluster, volume);
  for (const job of jobs) {
    if (!job.disabled) await setDisabled(cluster, job, true);
    await chronos(cluster, "DELETE", `task/kill/${encodeURIComponent(job.name)}`);
  }
  for (const app of apps.filter(({ instances }) => instances > 0)) {
    say(`stopping ${app.id.slice(1)}`);
    await deployer.scale(app, 0);
  }
  await deployer.awaitStop(apps);
  const holder = async () => (await storage.inventory()).volumes.find(({ name }) => name === volume)?.holder?.slave;
  const isReleased = async () => (await holder()) === undefined;
  if (await poll(isReleased, { timeoutMs: machineTimeout(releaseTimeoutMs), intervalMs })) return;
  throw new Error(
    `${volume} is still in use on ${await holder()}, by a container that belongs to no app or job. Nothing was changed. Stop that container first.`,
  );
}

/** Starts the stopped users of a volume, unless one of their volumes is incomplete. @returns the apps' ids */
async function resume(cluster: VolumeCluster, deployer: Deployer, volume: string): Promise<string[]> {
  const journal = await cluster.journal.read();
  const { apps, jobs } = await mounting(cluster, volume, Object.keys(journal.incomplete));
  const stopped = apps.filter(({ id }) => Object.hasOwn(journal.stoppedApps, id));
  for (const app of stopped.filter(({ instances }) => instances === 0)) {
    say(`starting ${app.id.slice(1)}`);
    await deployer.scale(app, journal.stoppedApps[app.id] ?? 1);
  }
  for (const job of jobs.filter(({ name, disabled }) => disabled && journal.disabledJobs.includes(name))) {
    await setDisabled(cluster, job, false);
  }
  // Entries of apps and jobs that were removed meanwhile would block backups forever.
  const [allApps, allJobs] = await appsAndJobs(cluster);
  const ids = stopped.map(({ id }) => id);
  const staysStopped = ([id]: [string, number]) => !ids.includes(id) && allApps.some((app) => app.id === id);
  const { commands: all = {}, ...rest } = journal;
  const commands = Object.entries(all).filter(([name]) => name !== volume || Object.hasOwn(journal.incomplete, name));
  await store(cluster.journal, {
    ...rest,
    ...(commands.length > 0 && { commands: Object.fromEntries(commands) }),
    stoppedApps: Object.fromEntries(Object.entries(journal.stoppedApps).filter(staysStopped)),
    disabledJobs: journal.disabledJobs.filter((name) => allJobs.some((job) => job.name === name && job.disabled)),
  });
  return ids;
}

/** Keeps what another interrupted command has left in the journal. */
function store(journals: JournalStore, journal: Journal): Promise<void> {
  const { backup, incomplete, stoppedApps, disabledJobs, deployed } = journal;
  if ([incomplete, stoppedApps, disabledJobs].some((entries) => Object.keys(entries).length > 0))
    return journals.write(journal);
  if (backup === undefined) return journals.clear();
  return deployed.length > 0 ? journals.release(journal) : journals.write(journal);
}

/** Runs that fall due during the pause are skipped. */
async function setDisabled(cluster: VolumeCluster, job: JobDefinition, disabled: boolean): Promise<void> {
  for (const body of withoutOverdueRuns({ ...job, disabled }, job, Date.now()).posts) {
    await chronos(cluster, "POST", routeFor(body), body);
  }
}
