import type { IncomingMessage } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { readText } from "../http/client";
import { type ConnectionOptions, open } from "./connection";
import { ServerSentEventParser } from "./server-sent-events";
import type { MarathonEvent } from "./types";

export interface EventStreamOptions extends ConnectionOptions {
  /** Event types to receive; default all. */
  types?: readonly string[];
  /** Omits the changed apps from deployment events, because there may be many. */
  isLight?: boolean;
  /** The idle timeout. Marathon sends a blank line every 10 s. Default: 60,000 ms. */
  silenceTimeoutMs?: number;
  /** Pause before a new attempt. Default 1,000 ms. */
  retryDelayMs?: number;
}

export interface EventStreamHandlers {
  /** The stream is connected. Earlier events are lost, so reload the state. */
  onConnected(url: string): void;
  onEvent(event: MarathonEvent): void;
  /** The stream failed. The next address is tried after the retry delay. */
  onDisconnected(error: Error): void;
}

const maxRedirects = 3;

/** Marathon's event stream. It reconnects across leader changes until it is closed. */
export class EventStream {
  private readonly closing = new AbortController();

  constructor(
    private readonly options: EventStreamOptions,
    private readonly handlers: EventStreamHandlers,
  ) {
    if (options.urls.length === 0) throw new Error("EventStream needs at least one base URL");
    void this.follow();
  }

  close(): void {
    this.closing.abort();
  }

  private async follow(): Promise<void> {
    const { urls, retryDelayMs = 1_000 } = this.options;
    for (let attempt = 0; !this.closing.signal.aborted; attempt++) {
      try {
        await this.read(eventsUrl(urls[attempt % urls.length] ?? "", this.options));
      } catch (error) {
        if (!this.closing.signal.aborted) this.handlers.onDisconnected(error as Error);
      }
      await pause(retryDelayMs, undefined, { signal: this.closing.signal }).catch(() => {});
    }
  }

  /** Reads until the stream ends, which is always an error. */
  private async read(url: URL): Promise<void> {
    const response = await this.openStream(url, maxRedirects);
    this.handlers.onConnected(url.href);
    const parser = new ServerSentEventParser();
    response.setEncoding("utf8");
    for await (const text of response) {
      for (const message of parser.push(text as string)) this.handlers.onEvent(JSON.parse(message.data));
    }
    throw new Error(`${url.host} ended the event stream`);
  }

  /** Follows a standby's redirect to the leader, with the credentials. */
  private async openStream(url: URL, redirectsLeft: number): Promise<IncomingMessage> {
    const response = await open(url, this.options, {
      method: "GET",
      accept: "text/event-stream",
      timeoutMs: this.options.silenceTimeoutMs ?? 60_000,
      signal: this.closing.signal,
    });
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    const text = await readText(response);
    if (statusCode >= 300 && statusCode < 400 && headers.location !== undefined) {
      if (redirectsLeft === 0) throw new Error(`${url.host} redirects in a loop: the leader is changing`);
      return this.openStream(new URL(headers.location, url), redirectsLeft - 1);
    }
    throw new Error(`${url.host} returned ${statusCode} for the event stream: ${text.slice(0, 200)}`);
  }
}

function eventsUrl(base: string, { types = [], isLight }: EventStreamOptions): URL {
  const url = new URL(`${base.replace(/\/+$/, "")}/v2/events`);
  if (isLight) url.searchParams.set("plan-format", "light");
  for (const type of types) url.searchParams.append("event_type", type);
  return url;
}
