import type { AuditEntry } from "@drover/lib/auth-api";
import type { AuditFiles } from "./audit-files";

/** A line from templates/haproxy/audit.ts: a request with its Base64 user name, or later the response status. */
type Line = { id: string } & ((Omit<AuditEntry, "time" | "status"> & { ms: number }) | { status: number });

/** Returns undefined for a truncated line. */
function parseLine(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line;
  } catch {
    return undefined;
  }
}

/** The newest entries of all files whose user, path or subject contains `match`, oldest first. */
export async function lastEntries(files: AuditFiles, count: number, match: string): Promise<AuditEntry[]> {
  let last: AuditEntry[] = [];
  for (const name of (await files.sizes()).keys()) {
    const all = [...last, ...(await lastOf(await files.lines(name), count, match))];
    last = all.sort((a, b) => a.time.localeCompare(b.time)).slice(-count);
  }
  return last;
}

async function lastOf(
  lines: AsyncIterable<string> | string[],
  count: number,
  match: string,
): Promise<Iterable<AuditEntry>> {
  const kept = new Map<string, AuditEntry>();
  const oldest = kept.keys();
  for await (const text of lines) {
    const line = parseLine(text);
    if (line === undefined) continue;
    if ("status" in line) {
      const request = kept.get(line.id);
      if (request) request.status = line.status;
      continue;
    }
    const { id, ms, user, ...rest } = line;
    const entry = { time: new Date(ms).toISOString(), user: Buffer.from(user, "base64url").toString(), ...rest };
    if ([entry.user, entry.path, entry.subject].some((part) => part.includes(match))) kept.set(id, entry);
    if (kept.size > count) kept.delete(oldest.next().value ?? "");
  }
  return kept.values();
}
