import type { AuditEntry } from "@drover/lib/auth-api";
import type { AuditFiles } from "./audit-files";

/** As templates/haproxy/audit.ts writes them: a request, its user in Base64, and later its answer. */
type Line = { id: string } & ((Omit<AuditEntry, "time" | "status"> & { ms: number }) | { status: number });

/** Undefined for one that was cut off. */
function parsed(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line;
  } catch {
    return undefined;
  }
}

/** The last entries of all files that have a text in user, path or subject; the oldest first. */
export async function lastEntries(files: AuditFiles, count: number, match: string): Promise<AuditEntry[]> {
  let last: AuditEntry[] = [];
  for (const name of (await files.sizes()).keys()) {
    const all = [...last, ...(await lastOf(await files.lines(name), count, match))];
    last = all.sort((a, b) => a.time.localeCompare(b.time)).slice(-count);
  }
  return last;
}

async function lastOf(lines: AsyncIterable<string>, count: number, match: string): Promise<Iterable<AuditEntry>> {
  const kept = new Map<string, AuditEntry>();
  const oldest = kept.keys();
  for await (const text of lines) {
    const line = parsed(text);
    if (line === undefined) continue;
    if ("status" in line) {
      const asked = kept.get(line.id);
      if (asked) asked.status = line.status;
      continue;
    }
    const { id, ms, user, ...rest } = line;
    const entry = { time: new Date(ms).toISOString(), user: Buffer.from(user, "base64url").toString(), ...rest };
    if ([entry.user, entry.path, entry.subject].some((part) => part.includes(match))) kept.set(id, entry);
    if (kept.size > count) kept.delete(oldest.next().value ?? "");
  }
  return kept.values();
}
