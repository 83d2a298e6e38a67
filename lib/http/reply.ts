import type { OutgoingHttpHeaders } from "node:http";

/** A complete response. Streams write to the raw response instead. */
export interface Reply {
  status: number;
  headers?: OutgoingHttpHeaders;
  body?: string | Buffer;
}

export function json(value: unknown, status = 200, headers: OutgoingHttpHeaders = {}): Reply {
  return { status, headers: { "Content-Type": "application/json", ...headers }, body: JSON.stringify(value) };
}

export function text(body: string, status = 200, headers: OutgoingHttpHeaders = {}): Reply {
  return { status, headers: { "Content-Type": "text/plain; charset=utf-8", ...headers }, body };
}

export function empty(status: number, headers: OutgoingHttpHeaders = {}): Reply {
  return { status, headers };
}

/** Thrown by a handler to send an error response. Any other exception becomes a 500. */
export class HttpError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly headers: OutgoingHttpHeaders = {},
  ) {
    super(message);
    this.name = "HttpError";
  }
}
