import http from "node:http";
import https from "node:https";
import { responseFrom } from "../waits";

/** Node's own options (`method`, `auth`, `ca`, `agent`, `lookup`, `socketPath`, `signal`, …) plus a body and a timeout. */
export interface RequestOptions extends Omit<https.RequestOptions, "timeout" | "headers"> {
  headers?: http.OutgoingHttpHeaders;
  /** Sent unchanged. */
  body?: string;
  /** Sent as JSON instead of `body`. */
  json?: unknown;
  timeoutMs: number;
}

export interface HttpResponse {
  status: number;
  headers: http.IncomingHttpHeaders;
  body: string;
}

/** Sends a request and reads the whole response within `timeoutMs`. Follows no redirects and accepts any status. */
export async function sendRequest(url: string | URL, options: RequestOptions): Promise<HttpResponse> {
  return exchange(new URL(url), options, async (response) => ({
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: await readText(response),
  }));
}

/** Like `sendRequest`, for streams: `timeoutMs` applies until the headers arrive, and then to each idle period. */
export async function openRequest(url: string | URL, options: RequestOptions): Promise<http.IncomingMessage> {
  const target = new URL(url);
  return exchange(target, options, (response) =>
    response.setTimeout(options.timeoutMs, () => response.destroy(timeoutError(target, options.timeoutMs))),
  );
}

/** Reads the rest of a response as UTF-8. */
export async function readText(response: http.IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString("utf8");
}

function exchange<T>(
  url: URL,
  { json, body = JSON.stringify(json), timeoutMs, ...options }: RequestOptions,
  read: (response: http.IncomingMessage) => T | Promise<T>,
): Promise<T> {
  const headers = {
    ...(json !== undefined && { "content-type": "application/json" }),
    // Node does not frame the body of a GET or DELETE by itself.
    ...(body !== undefined && { "content-length": Buffer.byteLength(body) }),
    ...options.headers,
  };
  let timer: NodeJS.Timeout | undefined;
  const result = new Promise<T>((resolve, reject) => {
    const request = (url.protocol === "https:" ? https : http).request(url, { ...options, headers });
    // Node's own timeout needs a real socket, which an SSH tunnel is not, and restarts before the TLS handshake.
    timer = setTimeout(() => {
      // Reject first: a tunnel reports that it is closed only after the remote side confirms.
      reject(timeoutError(url, timeoutMs));
      request.destroy();
    }, timeoutMs);
    request.on("error", reject);
    request.once("response", (response) => Promise.resolve(read(response)).then(resolve, reject));
    request.end(body);
  }).finally(() => clearTimeout(timer));
  return responseFrom(url.host, result);
}

function timeoutError({ host, pathname }: URL, timeoutMs: number): Error {
  return Object.assign(new Error(`no response from ${host}${pathname} in ${timeoutMs} ms`), { code: "ETIMEDOUT" });
}
