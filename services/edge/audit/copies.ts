import type { RequestListener } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import type { AuthApiSettings } from "@drover/lib/auth-api";
import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { HttpError, json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { open } from "@drover/lib/marathon/connection";
import { type AuditFiles, isLogName } from "./audit-files";

/** For so long a line is on one machine only. */
const roundMs = 2_000;

const silenceLimitMs = 3_000;

/** At the edge's own port. */
const copiesPath = "/audit";

/** Gives every core machine the whole audit log. Each fetches what it lacks: there is no request that writes. */
export class AuditCopies {
  private readonly away = new Set<string>();

  constructor(
    private readonly files: AuditFiles,
    private readonly settings: AuthApiSettings,
    private readonly log: Logger,
  ) {}

  /** Answers the other edges, and leaves the rest to a handler. */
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

  /** For as long as the process runs. A peer that is silent keeps no other waiting. */
  start(): void {
    const follow = async (peer: string) => {
      for (;;) await Promise.all([this.tryToCopy(peer), delay(roundMs)]);
    };
    for (const peer of this.settings.peers) void follow(peer);
  }

  /** Fetches what the peers have now, of those that answer. */
  async catchUp(): Promise<void> {
    await Promise.all(this.settings.peers.map((peer) => this.tryToCopy(peer)));
  }

  private async tryToCopy(peer: string): Promise<void> {
    try {
      await this.copy(peer);
      if (this.away.delete(peer)) this.log.info({ peer }, "the audit log is copied again");
    } catch (error) {
      if (!this.away.has(peer)) this.log.warn({ peer, error: (error as Error).message }, "the audit log is not copied");
      this.away.add(peer);
    }
  }

  private async copy(peer: string): Promise<void> {
    const there = JSON.parse(String(await this.get(peer, ""))) as [string, number][];
    const here = await this.files.sizes();
    for (const [name, size] of there.filter(([name]) => isLogName(name) && name !== this.files.own)) {
      for (let at = here.get(name) ?? 0; at < size; ) {
        const part = await this.get(peer, `/${name}/${at}`);
        if (part.length === 0) break;
        at = await this.files.put(name, at, part);
      }
    }
  }

  private async get(peer: string, path: string): Promise<Buffer> {
    const way = { urls: [peer], credentials: this.settings.credentials[0] };
    const answer = await open(new URL(copiesPath + path, peer), way, { method: "GET", timeoutMs: silenceLimitMs });
    const body = await buffer(answer);
    if (answer.statusCode !== 200) throw new Error(`it answers ${answer.statusCode}`);
    return body;
  }
}
