import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { LookupFunction } from "node:net";
import { type Credentials, formatCredentials } from "../credentials";
import { openRequest, readText } from "../http/client";

/** How to reach Marathon. */
export interface ConnectionOptions {
  /** Base URLs such as `http://ops100:8080`. Any instance forwards to the leader. */
  urls: readonly string[];
  credentials?: Credentials;
  /** Sent with every request. */
  headers?: OutgoingHttpHeaders;
  /** The CA to trust, in PEM. Default: the system's. */
  ca?: string;
  /** Default: the system's resolver. */
  lookup?: LookupFunction;
}

export interface Request {
  method: string;
  /** Sent as JSON. */
  body?: unknown;
  accept?: string;
  /** Applies until the response headers arrive, and then to each idle period. */
  timeoutMs: number;
  signal?: AbortSignal;
  /** False for a new connection and TLS session. */
  agent?: false;
}

/** Sends a request. The caller reads the response body. */
export function open(url: URL, options: ConnectionOptions, request: Request): Promise<IncomingMessage> {
  const { body, accept = "application/json", method, timeoutMs, signal, agent } = request;
  return openRequest(url, {
    ...{ method, timeoutMs, signal, agent, json: body, lookup: options.lookup },
    headers: { ...options.headers, accept },
    auth: options.credentials && formatCredentials(options.credentials),
    // Without SNI, the load balancer presents the certificate that the cluster's own CA signed.
    ...(url.protocol === "https:" && options.ca !== undefined && { ca: options.ca, servername: "" }),
  });
}

/** A complete response. */
export interface TextResponse {
  status: number;
  body: string;
}

/** Sends a request and reads the whole response. */
export async function exchange(url: URL, options: ConnectionOptions, request: Request): Promise<TextResponse> {
  const response = await open(url, options, request);
  return { status: response.statusCode ?? 0, body: await readText(response) };
}
