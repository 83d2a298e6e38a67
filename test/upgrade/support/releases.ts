/** A version of Drover that users may run, and what it offers. */
export interface Release {
  commit: string;
  /** Settings of the test cluster that are specific to this release, without the `drover:` prefix. */
  settings: Readonly<Record<string, unknown>>;
  /** Whether it has sealed secrets and `drover:apps`. */
  hasDeclaredApps: boolean;
  /** Whether it has `drover:internalAuth`. Environments on clouds from earlier releases must set it to false. */
  hasInternalAuth: boolean;
  /** Whether its apps can have persistent volumes, which need a role other than `*`. */
  hasPersistentVolumes: boolean;
  /** Whether an upgrade from it must not fail a single request. */
  upgradesUnderLoad: boolean;
  /** Whether an upgrade from it keeps every machine. */
  upgradesInPlace: boolean;
  /** Whether it also keeps every agent and task. Otherwise Docker restarts, which drains each slave. */
  keepsTasks: boolean;
  /** Whether its machines run the Debian release of new ones, so that they can be compared. */
  hasSameMachines: boolean;
  /** Whether it refuses to update a state of today's format. */
  rejectsNewerState: boolean;
  /** Whether its Marathon returned fields that upstream omits: empty ones, `ports`, and `gpus: 0` in pods. */
  returnsSurplusFields: boolean;
  /** Its commands that accept `--json`. */
  jsonCommands: readonly string[];
}

/** Oldest first. After adding one, run test/compatibility/record.ts for it. */
export const releases: readonly Release[] = [
  {
    commit: "425fc64",
    settings: { engine: "emulator", slaves: "1", core: { ops100: { id: 1 } } },
    hasDeclaredApps: false,
    hasInternalAuth: false,
    hasPersistentVolumes: false,
    upgradesUnderLoad: false,
    upgradesInPlace: false,
    keepsTasks: false,
    hasSameMachines: false,
    rejectsNewerState: false,
    returnsSurplusFields: true,
    jsonCommands: ["status"],
  },
  {
    commit: "f103d6d",
    settings: { internalAuth: "true", slaves: "2" },
    hasDeclaredApps: true,
    hasInternalAuth: true,
    hasPersistentVolumes: true,
    upgradesUnderLoad: true,
    upgradesInPlace: true,
    keepsTasks: false,
    hasSameMachines: false,
    rejectsNewerState: false,
    returnsSurplusFields: false,
    jsonCommands: ["status", "apps", "jobs", "audit", "verify"],
  },
  {
    commit: "b46b9ed6",
    settings: { internalAuth: "true", slaves: "2" },
    hasDeclaredApps: true,
    hasInternalAuth: true,
    hasPersistentVolumes: true,
    upgradesUnderLoad: true,
    upgradesInPlace: true,
    keepsTasks: true,
    hasSameMachines: true,
    rejectsNewerState: true,
    returnsSurplusFields: false,
    jsonCommands: ["status", "apps", "jobs", "audit", "verify"],
  },
];
