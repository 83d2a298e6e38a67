import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";

/** The definitions that running tasks were launched from. An outdated task keeps its old checks and ports. */
export class Definitions {
  private readonly byConfig = new Map<string, Map<string, RunSpec>>();

  /** Call this with every definition that a task may be launched from. */
  add(app: RunSpec): void {
    const known = this.byConfig.get(app.id) ?? new Map<string, RunSpec>();
    this.byConfig.set(app.id, known.set(configVersion(app), app));
  }

  of(instance: Instance): RunSpec | undefined {
    return this.byConfig.get(instance.appId)?.get(instance.configVersion);
  }

  /** Drops the app's definitions that are neither current nor in use. */
  prune(appId: string, current: RunSpec | undefined, running: readonly Instance[]): void {
    const used = new Set(running.map((instance) => instance.configVersion));
    if (current) used.add(configVersion(current));
    const known = this.byConfig.get(appId) ?? new Map<string, RunSpec>();
    for (const version of known.keys()) if (!used.has(version)) known.delete(version);
    if (known.size === 0) this.byConfig.delete(appId);
  }
}
