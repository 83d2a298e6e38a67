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

/** Sends a request and returns the response body. @throws ApiError */
export async function fetchText(method: string, path: string, body?: unknown): Promise<string> {
  const json = body !== undefined && { headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(apiUrl(path), { method, ...json }).catch(() => {
    throw new ApiError("The console is unreachable. Try again.");
  });
  const text = await response.text();
  if (!response.ok) throw errorOf(text, response.status);
  return text;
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
