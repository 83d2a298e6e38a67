import { dataFormat as chronosFormat, type Job } from "@drover/lib/chronos/model/job";
import { jobView } from "@drover/lib/chronos/model/job-view";
import { definitionView, podView } from "@drover/lib/marathon/model/definition-view";
import type { GroupInfo } from "@drover/lib/marathon/model/root";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import { decode, type HistoryRecord, dataFormat as marathonFormat } from "@drover/lib/marathon/stored-data";
import { type DataFormat, supportedVersion } from "@drover/lib/zookeeper/format-version";
import type { Definition } from "../../operations/workloads/definition";
import type { JobDefinition } from "../../operations/workloads/job-definition";
import type { Definitions } from "./definitions";

/** A ZooKeeper node in a backup of a release before 0.2.0. */
export interface SavedNode {
  path: string;
  /** Base64. */
  data: string;
}

/** The nodes that hold a format version. */
const formats = new Map<string, DataFormat>([
  ["/marathon/state", marathonFormat],
  ["/chronos/state/state", chronosFormat],
]);

/** The nodes whose path matches, with the pattern's groups decoded. */
function matching(nodes: readonly SavedNode[], pattern: RegExp): { parts: string[]; data: Buffer }[] {
  return nodes.flatMap(({ path, data }) => {
    const parts = pattern.exec(path)?.slice(1).map(decodeURIComponent);
    return parts ? { parts, data: Buffer.from(data, "base64") } : [];
  });
}

/** Applies the newest history record, as a new Marathon leader does: the other nodes may lag behind it. */
function marathonState(nodes: readonly SavedNode[]): { specs: RunSpec[]; groups: GroupInfo[]; warnings: string[] } {
  const current = new Map(
    matching(nodes, /^\/marathon\/state\/apps\/\w+\/([^/]+)$/).map(({ parts: [id = ""], data }) => [id, String(data)]),
  );
  const groups = new Map(
    matching(nodes, /^\/marathon\/state\/groups\/([^/]+)$/).map(({ parts: [id], data }) => [
      id,
      decode<GroupInfo>(data),
    ]),
  );
  const newest = matching(nodes, /^\/marathon\/state\/history\/[^/]+$/)
    .map(({ data }) => decode<HistoryRecord>(data))
    .sort((a, b) => a.version.localeCompare(b.version))
    .at(-1);
  for (const { id, to } of newest?.specs ?? []) current.set(id, to ?? "");
  for (const { id, to } of newest?.groups ?? []) {
    if (to) groups.set(id, to);
    else groups.delete(id);
  }

  const versions = new Map<string, Map<string, Buffer>>();
  for (const { parts, data } of matching(nodes, /^\/marathon\/state\/apps\/\w+\/([^/]+)\/([^/]+)$/)) {
    const [id = "", version = ""] = parts;
    versions.set(id, (versions.get(id) ?? new Map()).set(version, data));
  }
  const warnings: string[] = [];
  const specs = [...current].flatMap(([id, wanted]) => {
    if (wanted === "") return [];
    const stored = versions.get(id) ?? new Map<string, Buffer>();
    const version = stored.has(wanted) ? wanted : [...stored.keys()].sort().at(-1);
    if (version !== wanted) {
      const outcome = version ? `its version ${version} is used` : "it is not in the backup";
      warnings.push(`${id} was being deployed during the backup, so ${outcome}`);
    }
    const data = version && stored.get(version);
    return data ? decode<RunSpec>(data) : [];
  });
  return { specs, groups: [...groups.values()], warnings };
}

/**
 * Extracts the definitions from saved ZooKeeper trees. Framework ids, tasks and job runs are dropped.
 * @throws UnsupportedFormatError if a newer release wrote the nodes
 */
export function definitionsInTrees(nodes: readonly SavedNode[]): { definitions: Definitions; warnings: string[] } {
  for (const { path, data } of nodes) {
    const format = formats.get(path);
    if (format) supportedVersion(Buffer.from(data, "base64"), path, format);
  }
  const { specs, groups, warnings } = marathonState(nodes);
  const jobs = matching(nodes, /^\/chronos\/state\/state\/jobs\/J_[^/]+$/).map(
    ({ data }) => jobView(JSON.parse(String(data)) as Job) as JobDefinition,
  );
  const definitions = {
    groups: groups.map(({ version: _, ...group }) => group),
    apps: specs.flatMap((spec) => (isPod(spec) ? [] : (definitionView(spec) as Definition))),
    pods: specs.flatMap((spec) => (isPod(spec) ? (podView(spec) as Definition) : [])),
    jobs,
  };
  return { definitions, warnings };
}
