import type { GroupInfo, Root } from "@drover/lib/marathon/model/root";
import type { HistoryRecord } from "@drover/lib/marathon/stored-data";
import type { AppChange } from "../deployments/plan";

export function recordOf(version: string, changes: readonly AppChange[], before: Root, after: Root): HistoryRecord {
  const ids = new Set([...before.groups.keys(), ...after.groups.keys()]);
  return {
    version,
    specs: changes.map(({ id, from, to }) => ({
      id,
      ...(from ? { from: from.version } : {}),
      ...(to ? { to: to.version } : {}),
    })),
    groups: [...ids]
      .map((id) => ({ id, from: before.groups.get(id), to: after.groups.get(id) }))
      .filter(({ from, to }) => from !== to)
      .map(({ id, from, to }) => ({ id, ...(from ? { from } : {}), ...(to ? { to } : {}) })),
  };
}

/** A past state: the versions of the definitions that have changed since, and all groups. */
export interface PastState {
  /** Undefined for a definition that did not exist yet. */
  specs: Map<string, string | undefined>;
  groups: ReadonlyMap<string, GroupInfo>;
}

/**
 * Reverts all changes after a version.
 * @param records oldest first
 * @returns undefined if the version is unknown
 */
export function stateAt(records: readonly HistoryRecord[], version: string, now: Root): PastState | undefined {
  if (!records.some((record) => record.version === version)) return undefined;
  const specs = new Map<string, string | undefined>();
  const groups = new Map(now.groups);
  for (const record of [...records].reverse()) {
    if (record.version === version) break;
    for (const { id, from } of record.specs) specs.set(id, from);
    for (const { id, from } of record.groups) from ? groups.set(id, from) : groups.delete(id);
  }
  return { specs, groups };
}

/** The versions at which a group existed, newest first. @param records oldest first */
export function versionsOfGroup(records: readonly HistoryRecord[], id: string, now: Root): string[] {
  const versions: string[] = [];
  let exists = now.groups.has(id);
  for (const record of [...records].reverse()) {
    if (exists) versions.push(record.version);
    const change = record.groups.find((group) => group.id === id);
    if (change) exists = change.from !== undefined;
  }
  return versions;
}
