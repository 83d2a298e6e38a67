import http from "node:http";
import https from "node:https";
import type { LookupFunction } from "node:net";
import { type Credentials, formatCredentials } from "../credentials";

/** How to reach a Marathon. */
export interface ConnectionOptions {
  /** Base URLs of the instances, `http://ops100:8080`; any of them answers for the leader. */
  urls: readonly string[];
  credentials?: Credentials;
  /** Sent with every request. */
  headers?: http.OutgoingHttpHeaders;
  /** PEM of the CA to trust for https; default: the system's. */
  ca?: string;
  /** How host names become addresses; default: the system's resolver. */
  lookup?: LookupFunction;
}

export interface Request {
  method: string;
  body?: unknown;
  accept?: string;
  /** How long it may take to the answer's head, and then silence may last, before it is given up. */
  timeoutMs: number;
  signal?: AbortSignal;
  /** False for a connection and a TLS session of its own. */
  agent?: false;
}

/** Opens one request and resolves with the answer's head; the caller reads the body. */
export function open(url: URL, options: ConnectionOptions, request: Request): Promise<http.IncomingMessage> {
  const body = request.body === undefined ? undefined : JSON.stringify(request.body);
  const secure = url.protocol === "https:";
  const headers: http.OutgoingHttpHeaders = { ...options.headers, accept: request.accept ?? "application/json" };
  if (body !== undefined) {
    headers["content-type"] = "application/json";
    headers["content-length"] = Buffer.byteLength(body);
  }
  return new Promise((resolve, reject) => {
    const call = (secure ? https : http).request(url, {
      method: request.method,
      headers,
      timeout: request.timeoutMs,
      signal: request.signal,
      agent: request.agent,
      lookup: options.lookup,
      auth: options.credentials && formatCredentials(options.credentials),
      // The front door has a certificate of the cluster's own authority for whoever names no host in TLS.
      ...(secure && options.ca !== undefined ? { ca: options.ca, servername: "" } : {}),
    });
    const silent = () => new Error(`nothing heard from ${url.host} for ${request.timeoutMs} ms`);
    // The socket's own time begins again when it is connected, before TLS has been spoken.
    const untilHead = setTimeout(() => call.destroy(silent()), request.timeoutMs);
    call.once("close", () => clearTimeout(untilHead));
    call.once("response", (head) => {
      clearTimeout(untilHead);
      // Once the head is there only the answer's own error reaches whoever reads it.
      call.once("timeout", () => head.destroy(silent()));
      resolve(head);
    });
    call.once("error", reject);
    call.end(body);
  });
}

/** The whole of an answer. */
export interface Answer {
  status: number;
  body: string;
}

/** One request and its whole answer. */
export async function exchange(url: URL, options: ConnectionOptions, request: Request): Promise<Answer> {
  const answer = await open(url, options, request);
  return { status: answer.statusCode ?? 0, body: await readText(answer) };
}

/** Reads an answer to its end. */
export async function readText(answer: http.IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of answer) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString("utf8");
}
