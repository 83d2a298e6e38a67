import type { AuditFiles } from "./audit-files";

/** The log exceeds its limit by at most one file, which is this fraction of it. */
const filesPerLimit = 16;

/**
 * Starts a new file when this machine's is full, and deletes the oldest files for as long as `keptBytes` remain.
 * @returns the names of the deleted files
 */
export async function trimAuditLog(files: AuditFiles, keptBytes: number): Promise<string[]> {
  const sizes = await files.sizes();
  if ((sizes.get(files.own) ?? 0) >= keptBytes / filesPerLimit) await files.rotate();
  let totalBytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  if (totalBytes <= keptBytes) return [];
  const others = [...sizes].filter(([name, size]) => name !== files.own && size > 0);
  // A replica's modification time is that of the copy, so the entries decide.
  const dated = await Promise.all(
    others.map(async ([name, size]) => ({ name, size, ms: await files.lastEntryMs(name, size) })),
  );
  const deleted: string[] = [];
  for (const { name, size } of dated.sort((a, b) => a.ms - b.ms)) {
    if (totalBytes - size < keptBytes) break;
    await files.delete(name, size);
    deleted.push(name);
    totalBytes -= size;
  }
  return deleted;
}
