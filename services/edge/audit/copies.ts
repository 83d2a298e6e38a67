import type { RequestListener } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import type { AuthApiSettings } from "@drover/lib/auth-api";
import { formatCredentials } from "@drover/lib/credentials";
import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { openRequest } from "@drover/lib/http/client";
import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { type AuditFiles, isLogName } from "./audit-files";

/** The log exceeds its limit by at most one file, which is this fraction of it. */
const filesPerLimit = 16;

/** The replication interval. For up to this long, a new entry exists on only one machine. */
const intervalMs = 2_000;

const trimIntervalMs = 10_000;

const timeoutMs = 3_000;

/** Served on the edge's own port. */
const copiesPath = "/audit";

/** Replicates the audit log to every core machine. Each edge pulls what it lacks, so there is no write endpoint. */
export class AuditCopies {
  private readonly failingPeers = new Set<string>();

  constructor(
    private readonly files: AuditFiles,
    private readonly settings: AuthApiSettings,
    private readonly log: Logger,
  ) {}

  /** Serves replication requests from other edges, and passes all other requests to `others`. */
  before(others: RequestListener): RequestListener {
    const router = new Router()
      .on("GET", copiesPath, async () => json([...(await this.files.sizes())]))
      .on("GET", `${copiesPath}/:name/:from`, async ({ params: { name = "", from = "" } }) => {
        if (!(await this.files.sizes()).has(name) || !/^\d{1,15}$/.test(from)) throw new HttpError(404, "no such part");
        return { status: 200, body: await this.files.part(name, Number(from)) };
      });
    const own = withBasicAuth(router.handle, this.settings.credentials);
    return (request, response) => (request.url?.startsWith(copiesPath) ? own : others)(request, response);
  }

  /** Replicates and trims the log until the process exits. Each peer has its own loop, so an unresponsive one delays no other. */
  start(): void {
    const follow = async (peer: string) => {
      for (;;) await Promise.all([this.tryToCopy(peer), delay(intervalMs)]);
    };
    for (const peer of this.settings.peers) void follow(peer);
    if (this.settings.auditMb) void this.trim(this.settings.auditMb * 1024 * 1024);
  }

  private async trim(keptBytes: number): Promise<void> {
    for (;;) {
      await delay(trimIntervalMs, undefined, { ref: false });
      try {
        const files = await trimAuditLog(this.files, keptBytes);
        if (files.length > 0)
          this.log.warn({ files }, "deleted the oldest audit log files; see drover:retention.auditMb");
      } catch (error) {
        this.log.warn({ error: (error as Error).message }, "cannot trim the audit log");
      }
    }
  }

  /** Pulls the current data from all reachable peers. */
  async catchUp(): Promise<void> {
    await Promise.all(this.settings.peers.map((peer) => this.tryToCopy(peer)));
  }

  private async tryToCopy(peer: string): Promise<void> {
    try {
      await this.copy(peer);
      if (this.failingPeers.delete(peer)) this.log.info({ peer }, "audit log replication resumed");
    } catch (error) {
      if (!this.failingPeers.has(peer))
        this.log.warn({ peer, error: (error as Error).message }, "audit log replication failed");
      this.failingPeers.add(peer);
    }
  }

  private async copy(peer: string): Promise<void> {
    const remote = JSON.parse(String(await this.get(peer, ""))) as [string, number][];
    const local = await this.files.sizes();
    for (const [name, size] of remote.filter(([name]) => isLogName(name) && name !== this.files.own)) {
      if (!local.has(name) && size <= (await this.files.deletedSize(name))) continue;
      for (let at = local.get(name) ?? 0; at < size; ) {
        const part = await this.get(peer, `/${name}/${at}`);
        if (part.length === 0) break;
        at = await this.files.put(name, at, part);
      }
    }
  }

  private async get(peer: string, path: string): Promise<Buffer> {
    const [credentials] = this.settings.credentials;
    const auth = credentials && formatCredentials(credentials);
    const response = await openRequest(new URL(copiesPath + path, peer), { auth, timeoutMs });
    const body = await buffer(response);
    if (response.statusCode !== 200) throw new Error(`the peer returned ${response.statusCode}`);
    return body;
  }
}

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
