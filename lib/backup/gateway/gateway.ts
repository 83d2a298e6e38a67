import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Duplex, Readable } from "node:stream";
import { pipeline } from "node:stream/promises";

/** A file of a restic repository. `config` has no name. */
export interface RepositoryFile {
  type: "config" | "data" | "index" | "keys" | "locks" | "snapshots";
  name: string;
}

export const configFile: RepositoryFile = { type: "config", name: "" };

/** The files of a restic repository. They are encrypted, and never change once they are written. */
export interface Storage {
  /** Whether a failed request may succeed when it is repeated, as with an object store. */
  isFlaky: boolean;
  /** Not for `config` and `data`. */
  list(type: RepositoryFile["type"]): Promise<{ name: string; size: number }[]>;
  /** Undefined if the file does not exist. */
  size(file: RepositoryFile): Promise<number | undefined>;
  /** @param end exclusive */
  read(file: RepositoryFile, start: number, end: number): Promise<Readable>;
  /** The file appears complete and durable, or not at all. */
  write(file: RepositoryFile, data: Readable, size: number): Promise<void>;
  remove(file: RepositoryFile): Promise<void>;
  close(): void;
}

/** A file's path in a repository that is a folder. */
export function pathOf({ type, name }: RepositoryFile): string {
  if (type === "config") return type;
  return type === "data" ? `data/${name.slice(0, 2)}/${name}` : `${type}/${name}`;
}

export const isFileName = (name: string): boolean => /^[0-9a-f]{64}$/.test(name);

export const listMediaType = "application/vnd.x.restic.rest.v2";

const addable: readonly string[] = ["data", "index", "locks", "snapshots"];

/** restic would otherwise retry for 15 minutes, and then report only an HTTP status. */
const maxFailuresInRow = 10;

/**
 * Serves a repository to one restic process on a slave, with restic's REST protocol. The slave needs no credentials for
 * the storage, and can neither change nor delete what is in it.
 */
export class Gateway {
  private readonly abort = new AbortController();
  /** Aborted with the storage's error once it is pointless to continue. */
  readonly failed = this.abort.signal;
  private readonly server = createServer((request, response) => this.track(request, response));
  private readonly running = new Map<ServerResponse, Promise<void>>();
  private readonly ownLocks = new Set<string>();
  private failuresInRow = 0;

  constructor(
    private readonly storage: Storage,
    private readonly mode: "read" | "append",
  ) {}

  accept(connection: Duplex): void {
    this.server.emit("connection", connection);
  }

  /** Removes the locks of a restic that was killed. They would block pruning for 30 minutes. */
  async close(): Promise<void> {
    for (const response of this.running.keys()) {
      response.req.destroy();
      response.destroy();
    }
    await Promise.all(this.running.values());
    await Promise.allSettled([...this.ownLocks].map((name) => this.storage.remove({ type: "locks", name })));
  }

  private track(request: IncomingMessage, response: ServerResponse): void {
    const done = this.handle(request, response).then(
      () => {
        if (request.method === "POST") this.failuresInRow = 0;
      },
      (error: NodeJS.ErrnoException) => {
        const hasClientLeft = error.code === "ERR_STREAM_PREMATURE_CLOSE" || error.message === "aborted";
        if (!hasClientLeft && (!this.storage.isFlaky || ++this.failuresInRow >= maxFailuresInRow)) {
          this.abort.abort(error);
        }
        if (response.headersSent) response.destroy();
        else response.writeHead(500, { connection: "close" }).end();
      },
    );
    this.running.set(
      response,
      done.finally(() => this.running.delete(response)),
    );
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reply = (status: number, headers = {}, body?: string) => void response.writeHead(status, headers).end(body);
    const { method, url = "" } = request;
    const [, config, folder, name = ""] =
      /^\/(?:(config)|(data|index|keys|locks|snapshots)\/([0-9a-f]{64})?)$/.exec(url) ?? [];
    const type = (config ?? folder) as RepositoryFile["type"] | undefined;
    if (!type) return reply(404);
    if (folder && !name) {
      if (method !== "GET" || type === "data") return reply(403);
      return reply(200, { "content-type": listMediaType }, JSON.stringify(await this.storage.list(type)));
    }
    const file = { type, name };
    const size = await this.storage.size(file);
    if (method === "POST" && this.mode === "append" && addable.includes(type) && size === undefined) {
      const length = Number(request.headers["content-length"]);
      if (!(length > 0)) return reply(411);
      if (type === "locks") this.ownLocks.add(name);
      await this.storage.write(file, request, length);
      return reply(200);
    }
    if (size === undefined && method !== "POST") return reply(404);
    if (method === "DELETE" && type === "locks" && this.ownLocks.has(name)) {
      await this.storage.remove(file);
      this.ownLocks.delete(name);
      return reply(200);
    }
    if (method === "HEAD") return reply(200, { "content-length": size });
    if (method !== "GET" || size === undefined) return reply(403);
    const [range, from, to] = /^bytes=(\d+)-(\d*)$/.exec(request.headers.range ?? "") ?? [];
    const [start, end] = [Number(from ?? 0), to ? Math.min(Number(to) + 1, size) : size];
    if (start >= end) return reply(416);
    const data = await this.storage.read(file, start, end);
    response.writeHead(range ? 206 : 200, {
      "content-length": end - start,
      ...(range && { "content-range": `bytes ${start}-${end - 1}/${size}` }),
    });
    await pipeline(data, response);
  }
}
