import type { ServerResponse } from "node:http";
import { finished } from "node:stream";

/** A periodic comment keeps proxies from closing an idle stream. */
const keepAliveMs = 10_000;

/** The browser then reconnects, so the ingress proxy checks its session again. */
const lifetimeMs = 15 * 60_000;

/** A slower reader is disconnected. It reconnects and starts over. */
const maxUnreadBytes = 8 * 1024 * 1024;

/** Server-sent events to one browser. */
export class EventStream {
  private readonly closing = new AbortController();

  constructor(private readonly response: ServerResponse) {
    response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-store" });
    response.flushHeaders();
    const keepAlive = setInterval(() => this.write(":\n\n"), keepAliveMs);
    const lifetime = setTimeout(() => this.end(), lifetimeMs);
    // Unlike the `close` event, this also fires if the browser has already disconnected.
    finished(response, () => {
      clearTimeout(lifetime);
      clearInterval(keepAlive);
      this.closing.abort();
    });
  }

  /** Aborted when the connection closes. */
  get closed(): AbortSignal {
    return this.closing.signal;
  }

  /** @param json must be a single line */
  send(json: string): void {
    this.write(`data: ${json}\n\n`);
  }

  end(): void {
    this.response.end();
  }

  /** An ended response lingers until it is read, and writing to it would crash the process. */
  private write(text: string): void {
    if (this.response.writableLength > maxUnreadBytes) this.response.destroy();
    else if (!this.response.writableEnded) this.response.write(text);
  }
}
