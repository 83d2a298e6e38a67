import { ServerSentEventParser } from "@drover/lib/marathon/server-sent-events";
import type { ErrorBody } from "@drover/lib/marathon/types";

/** The server rejected a request, or did not respond. */
export class ApiError extends Error {
  constructor(
    message: string,
    /** Absent if there was no response. */
    readonly status?: number,
  ) {
    super(message);
  }
}

/** Resolves a path against `/api/`. The page's own URL may contain credentials, which requests must not have. */
export function apiUrl(path: string): URL {
  return new URL(path, `${location.origin}/api/`);
}

async function send(method: string, path: string, body?: unknown, signal?: AbortSignal): Promise<Response> {
  const json = body !== undefined && { headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(apiUrl(path), { method, signal, ...json }).catch(() => {
    throw new ApiError("The console is unreachable. Try again.");
  });
  if (!response.ok) throw errorOf(await response.text(), response.status);
  return response;
}

/** Sends a request and returns the response body. @throws ApiError */
export async function fetchText(method: string, path: string, body?: unknown): Promise<string> {
  return (await send(method, path, body)).text();
}

/** Sends a POST, and yields the messages of its event stream until that ends or breaks. @throws ApiError */
export async function* followPost<T>(path: string, signal: AbortSignal): AsyncGenerator<T> {
  const reader = (await send("POST", path, undefined, signal)).body?.pipeThrough(new TextDecoderStream()).getReader();
  const parser = new ServerSentEventParser();
  for (;;) {
    const text = (await reader?.read().catch(() => undefined))?.value;
    if (text === undefined) return;
    for (const { data } of parser.push(text)) yield JSON.parse(data) as T;
  }
}

/** Sends a request and parses the JSON response. @throws ApiError */
export async function call<T = undefined>(method: string, path: string, body?: unknown): Promise<T> {
  const text = await fetchText(method, path, body);
  return (text === "" ? undefined : JSON.parse(text)) as T;
}

function errorOf(text: string, status: number): ApiError {
  try {
    const { message, details } = JSON.parse(text) as ErrorBody;
    const fields = Array.isArray(details) ? details.map(({ path, errors }) => `${path}: ${errors.join(", ")}`) : [];
    return new ApiError([message, ...fields].join(". "), status);
  } catch {
    return new ApiError(text || `The console returned HTTP ${status}.`, status);
  }
}

/** Encodes an id such as `/shop/web` for a URL path. */
export function idPath(id: string): string {
  return id.split("/").filter(Boolean).map(encodeURIComponent).join("/");
}
