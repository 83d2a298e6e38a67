import { type Agent, type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import { readBody } from "../http/body";
import { RecordDecoder } from "./recordio";

const HEADERS_TIMEOUT_MS = 15_000;
/** Standbys redirect to the leader. They may redirect in a loop until a dead leader's znode expires. */
const MAX_REDIRECTS = 5;
const ERROR_BODY_LIMIT_BYTES = 64 * 1024;

/** An unexpected HTTP status from a master. */
export class MesosHttpError extends Error {
  constructor(
    readonly status: number,
    readonly url: string,
    readonly detail: string,
  ) {
    super(`${url} returned ${status}: ${detail.trim()}`);
    this.name = "MesosHttpError";
  }
}

export interface PostOptions {
  agent?: Agent | false;
  headers?: OutgoingHttpHeaders;
  signal?: AbortSignal;
}

/**
 * Posts JSON, following up to 5 redirects. Returns a 200 or 202 response with its final URL.
 * @throws MesosHttpError for any other status, Error when the connection fails, takes 15 s or is aborted
 */
export async function postJson(
  url: string,
  body: unknown,
  options: PostOptions = {},
): Promise<{ response: IncomingMessage; url: string }> {
  const text = JSON.stringify(body);
  let target = url;
  for (let redirects = 0; ; redirects++) {
    const response = await postOnce(target, text, options);
    const status = response.statusCode ?? 0;
    if (status === 200 || status === 202) {
      return { response, url: target };
    }
    const detail = (await readBody(response, ERROR_BODY_LIMIT_BYTES)).toString("utf8");
    const location = response.headers.location;
    if (status !== 307 || location === undefined) {
      throw new MesosHttpError(status, target, detail);
    }
    if (redirects === MAX_REDIRECTS) {
      throw new MesosHttpError(status, target, `more than ${MAX_REDIRECTS} redirects, the last one to ${location}`);
    }
    target = new URL(location, target).href;
  }
}

function postOnce(url: string, text: string, { agent, headers, signal }: PostOptions): Promise<IncomingMessage> {
  signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    const outgoing = request(url, {
      method: "POST",
      agent,
      headers: {
        "Content-Type": "application/json",
        Accept: "application/json",
        "Content-Length": Buffer.byteLength(text),
        ...headers,
      },
    });
    let timer: NodeJS.Timeout | undefined;
    const giveUp = () => outgoing.destroy(new Error(`no response from ${url} within ${HEADERS_TIMEOUT_MS} ms`));
    // Start the timeout only now, because the call may be queued behind others on the same connection.
    outgoing.once("socket", () => {
      timer = setTimeout(giveUp, HEADERS_TIMEOUT_MS);
    });
    const abortRequest = () => outgoing.destroy(signal?.reason);
    signal?.addEventListener("abort", abortRequest, { once: true });
    outgoing.on("response", (response) => {
      clearTimeout(timer);
      // From now on, abort through the response: once it is complete, the request's socket has no error listener.
      signal?.removeEventListener("abort", abortRequest);
      signal?.addEventListener("abort", () => response.destroy(signal.reason), { once: true });
      resolve(response);
    });
    outgoing.on("error", (error) => {
      clearTimeout(timer);
      reject(error);
    });
    outgoing.end(text);
  });
}

/**
 * Reads a RecordIO stream of JSON until it ends; every record goes to `onRecord` in order.
 * @param maxRecordBytes largest record that is accepted; default 4 MB
 * @param idleTimeoutMs a function, because the first record may change the timeout
 * @throws Error when the stream breaks, is malformed or is idle for too long
 */
export async function readRecords(
  response: IncomingMessage,
  onRecord: (record: unknown) => void,
  idleTimeoutMs: () => number,
  maxRecordBytes?: number,
): Promise<void> {
  const decoder = new RecordDecoder(maxRecordBytes);
  const watch = () =>
    setTimeout(() => response.destroy(new Error(`no data for ${idleTimeoutMs()} ms`)), idleTimeoutMs());
  let timer = watch();
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      clearTimeout(timer);
      for (const record of decoder.push(chunk)) {
        onRecord(JSON.parse(record));
      }
      timer = watch();
    }
  } finally {
    clearTimeout(timer);
  }
  if (!decoder.atBoundary) {
    throw new Error("the stream ended within a record");
  }
}
