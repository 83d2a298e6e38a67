import { nearest } from "@drover/lib/nearest";
import type { DataLoss } from "../../operations/data/losses";
import type { Definition } from "../../operations/workloads/definition";
import { appRegistry } from "../../templates/cloud-init/app-registry";
import { type Definitions, isChange, type RestoreStep } from "./definitions";
import { marathonProblems } from "./dry-run";
import type { Journal } from "./journal";
import { readLiveDefinitions } from "./live-definitions";
import {
  appsWithSavedVolumes,
  canReserveVolumes,
  type PersistentStep,
  persistentName,
  planPersistentVolumes,
} from "./persistent-volumes";
import { type JobStep, planJobs, volumesMountedByJob } from "./plan-jobs";
import {
  deploymentBatches,
  type GroupStep,
  planGroups,
  planServices,
  type ServiceStep,
  volumesMountedBy,
} from "./plan-services";
import {
  planBlockVolumes,
  planSharedVolume,
  selectedBlockVolumes,
  sharedVolumeName,
  type VolumeStep,
} from "./plan-volumes";
import { Resealer } from "./secrets";
import { type Selection, selectsApp, selectsJob } from "./selection";
import type { RestoreSource, RestoreTarget } from "./types";

/** Everything that a restore will do. Computing it changes nothing. */
export interface Plan {
  backupId: string;
  sharedVolume?: RestoreStep;
  blockVolumes: VolumeStep[];
  persistentVolumes: PersistentStep[];
  groups: GroupStep[];
  services: ServiceStep[];
  /** The apps of `services` to deploy, by request. */
  batches: Definition[][];
  jobs: JobStep[];
  /** The apps, with their instances, and the jobs that must let go of block volumes while these are restored. */
  stop: { apps: Record<string, number>; jobs: string[] };
  /** What an interrupted restore has left. */
  journal: Journal;
}

export function stepsOf({
  sharedVolume,
  blockVolumes,
  persistentVolumes,
  groups,
  services,
  jobs,
}: Plan): RestoreStep[] {
  return [
    ...(sharedVolume ? [sharedVolume] : []),
    ...blockVolumes,
    ...persistentVolumes,
    ...groups,
    ...services,
    ...jobs,
  ];
}

/** The data that the plan deletes. */
export function lossesOf({ blockVolumes, persistentVolumes, services }: Plan): DataLoss[] {
  return [...blockVolumes, ...persistentVolumes, ...services].flatMap(({ loss }) => loss ?? []);
}

/** Whether a plan changes or deletes anything that an approved one does not. */
export function exceeds(plan: Plan, approved: Plan): boolean {
  const effects = (each: Plan) => [
    ...stepsOf(each).flatMap((step) => (isChange(step) ? `${step.action} ${step.name}` : [])),
    ...lossesOf(each).map(({ name }) => `delete ${name}`),
  ];
  const known = new Set(effects(approved));
  return effects(plan).some((effect) => !known.has(effect));
}

export function wasInterrupted({ journal }: Plan): boolean {
  return Object.values(journal).some((entries) => Object.keys(entries).length > 0);
}

/** The cluster's definitions as they were before an interrupted restore stopped them. */
function withoutStops(live: Definitions, { stoppedApps, disabledJobs }: Journal): Definitions {
  return {
    ...live,
    apps: live.apps.map((app) => (app.instances === 0 ? { ...app, instances: stoppedApps[app.id] ?? 0 } : app)),
    jobs: live.jobs.map((job) => (disabledJobs.includes(job.name) ? { ...job, disabled: false } : job)),
  };
}

/** The name in plans of a volume in the journal. */
const stepNameOf = (key: string): string => (key.includes(":") ? key : `volume:${key}`);

/** Names that match nothing are probably misspelled, and a misspelled `--skip` would restore what it should spare. */
function unknownNames(source: RestoreSource, live: Definitions, journal: Journal, selection: Selection): string[] {
  const namesIn = ({ apps, pods, groups, jobs }: Definitions) => [
    ...[...apps, ...pods, ...groups].map(({ id }) => `app:${id}`),
    ...jobs.map(({ name }) => `job:${name}`),
  ];
  const saved = [
    ...namesIn(source.definitions),
    ...source.manifest.blockVolumes.map(({ name }) => `volume:${name}`),
    ...(source.manifest.persistentVolumes ?? []).map(({ app }) => persistentName(app)),
    ...(source.manifest.sharedVolume ? [sharedVolumeName] : []),
  ];
  const selected = [
    ...selection.apps.map((id) => `app:${id}`),
    ...selection.jobs.map((name) => `job:${name}`),
    ...selection.volumes.map((name) => `volume:${name}`),
    ...(selection.sharedVolume ? [sharedVolumeName] : []),
  ];
  const missing = (names: readonly string[], known: readonly string[], where: string) =>
    names
      .filter((name) => !known.includes(name))
      .map((name) => {
        const meant = nearest(name, known);
        return `${name} is ${where}${meant ? `; did you mean ${meant}?` : ""}`;
      });
  const anywhere = [...saved, ...namesIn(live), ...Object.keys(journal.incomplete).map(stepNameOf)];
  return [
    ...missing(selected, saved, "not in the backup"),
    ...missing(selection.skip, anywhere, "neither in the backup nor an app or job of the cluster"),
  ];
}

/** @throws Error that lists everything that prevents the restore */
export async function planRestore(source: RestoreSource, target: RestoreTarget, selection: Selection): Promise<Plan> {
  const { manifest, definitions: saved } = source;
  const [current, journal] = await Promise.all([
    readLiveDefinitions(target.marathon, target.chronos),
    target.journal.read(),
  ]);
  const live = withoutStops(current, journal);
  const problems = unknownNames(source, live, journal, selection);

  const apps = saved.apps.filter(({ id }) => selectsApp(selection, id));
  const jobs = saved.jobs.filter(({ name }) => selectsJob(selection, name));
  const mounted = new Set([...apps.flatMap(volumesMountedBy), ...jobs.flatMap(volumesMountedByJob)]);
  const selected = selectedBlockVolumes(manifest, selection, mounted);
  const used = selected.length > 0 ? await target.usedBlockVolumes(selected.map(({ name }) => name)) : [];
  const active = [
    ...current.apps.filter(({ instances }) => instances !== 0).flatMap(volumesMountedBy),
    ...current.jobs.filter(({ disabled }) => !disabled).flatMap(volumesMountedByJob),
  ];
  const volumes = { manifest, selection, journal, used, active, isOrigin: target.isOrigin };
  const usesRegistry = [...apps, ...jobs].some(({ container }) =>
    JSON.stringify(container ?? {}).includes(appRegistry.host),
  );
  const sharedVolume = planSharedVolume(volumes, usesRegistry && !target.isOrigin);
  if (sharedVolume && isChange(sharedVolume) && !target.hasSharedVolume) {
    problems.push(
      `the backup has a shared volume and the cluster has none: set drover:sharedVolume.enabled and run \`drover up\`, or add --skip ${sharedVolumeName}`,
    );
  }
  const blockVolumes = planBlockVolumes(selected, volumes);
  const written = blockVolumes.filter(isChange).map(({ volume }) => volume.name);

  const isWritten = (name: string) => written.includes(name);
  const users = live.apps.filter((app) => app.instances !== 0 && volumesMountedBy(app).some(isWritten));
  const stop = {
    apps: Object.fromEntries(users.map(({ id, instances }) => [id, Number(instances)])),
    jobs: live.jobs.filter((job) => !job.disabled && volumesMountedByJob(job).some(isWritten)).map(({ name }) => name),
  };

  const resealer = new Resealer(source.secretsKey, target.secretsKey);
  const appsWithData = (manifest.persistentVolumes ?? []).map(({ app }) => app);
  const input = { saved, live, declared: target.declared, selection, resealer, appsWithData };
  const services = planServices(input, problems);
  const hasSavedVolumes = appsWithSavedVolumes(manifest, selection).length > 0;
  const existing = (hasSavedVolumes && (await target.marathon.persistentVolumes())) || [];
  const persistentVolumes = planPersistentVolumes({ ...volumes, current, services, existing });
  const filled = persistentVolumes.filter(isChange).map(({ name }) => name);
  if (filled.length > 0 && !(await canReserveVolumes(target.marathon))) {
    const skips = filled.map((name) => `--skip ${name}`).join(" ");
    problems.push(`this Marathon cannot restore persistent volumes: update it with \`drover up\`, or add ${skips}`);
  }
  for (const key of Object.keys(journal.incomplete)) {
    const name = stepNameOf(key);
    if (written.includes(key) || filled.includes(key) || selection.skip.includes(name)) continue;
    const flag = name.replace(/^volume:/, "--volume ").replace(/^persistent:/, "--app ");
    problems.push(
      `an interrupted restore left ${name} incomplete: restore it with ${flag}, or accept it with --skip ${name}`,
    );
  }
  const groups = planGroups(input);
  const jobSteps = planJobs(input, Date.now(), problems);
  if (problems.length === 0) problems.push(...(await marathonProblems(target.marathon, live, groups, services)));
  if (problems.length > 0) {
    const lines = problems.map((problem) => `  ${problem}`);
    const hint =
      "Nothing was changed. To restore the rest, leave out an app or job with --skip app:/<id> or --skip job:<name>.";
    throw new Error(["cannot restore the backup:", ...lines, hint].join("\n"));
  }
  const batches = deploymentBatches(services, [...live.groups, ...saved.groups]);
  return {
    backupId: manifest.id,
    sharedVolume,
    blockVolumes,
    persistentVolumes,
    groups,
    services,
    batches,
    jobs: jobSteps,
    stop,
    journal,
  };
}
