import { withoutPendingRuns } from "../../services/chronos/model/restore";
import { decodeRecord } from "../../services/chronos/state/store";

/** A ZooKeeper node in a backup. */
interface SavedNode {
  path: string;
  /** Base64. */
  data: string;
}

const jobNode = /^(\/chronos\/.*)\/(jobs|runs)\/(J_[^/]+)$/;

const decode = (data: string) => Buffer.from(data, "base64");
const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64");

/**
 * Prepares a saved ZooKeeper tree so that Chronos starts no overdue, queued or interrupted run when it loads it. Nodes of
 * other services are returned unchanged.
 * @param nodes parents first
 * @param nowMs a time after Chronos was stopped
 * @returns the nodes to write, parents first, and one line for each skipped run
 */
export function withoutOverdueRuns(
  nodes: readonly SavedNode[],
  nowMs: number,
): { nodes: SavedNode[]; skipped: string[] } {
  const dataOf = new Map(nodes.map(({ path, data }) => [path, data]));
  const result = { nodes: nodes.filter(({ path }) => !jobNode.test(path)), skipped: [] as string[] };
  // Nodes are written in pairs: a job that was created or deleted during the backup has only one of its two.
  for (const { path, data } of nodes) {
    const [, root, folder, name] = jobNode.exec(path) ?? [];
    if (folder !== "jobs") continue;
    const runsPath = `${root}/runs/${name}`;
    const { record, skipped } = withoutPendingRuns(
      decodeRecord(decode(data), decode(dataOf.get(runsPath) ?? encode({}))),
      nowMs,
    );
    result.nodes.push({ path, data: encode(record.job) }, { path: runsPath, data: encode(record.activity) });
    result.skipped.push(...skipped.map((run) => `job ${record.job.name}: skipped ${run}`));
  }
  return result;
}
