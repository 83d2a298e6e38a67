import { ChronosClient } from "@drover/lib/chronos/client";
import { HttpError } from "@drover/lib/http/reply";
import { exchange, type Request, type TextResponse } from "@drover/lib/marathon/connection";
import { credentialsFor } from "./credentials";

const timeoutMs = 5_000;

/** A JSON client for a replicated service. The instance that responded last is tried first. */
export class ServiceClient {
  private preferred = 0;

  constructor(
    readonly name: string,
    readonly urls: readonly string[],
  ) {}

  /** The instance that responded last: the leader, or a standby that forwards to it. */
  get preferredUrl(): string {
    return this.urls[this.preferred] ?? "";
  }

  /**
   * Returns the first successful response. Standbys that redirect or fail are skipped.
   * @throws HttpError with the service's message, or 502 if no instance responds
   */
  async json<T>(path: string, method = "GET", body?: unknown): Promise<T> {
    const reasons: string[] = [];
    for (let tried = 0; tried < this.urls.length; tried++) {
      const index = (this.preferred + tried) % this.urls.length;
      const url = new URL(path, this.urls[index]);
      const response = await httpRequest(url, { method, body }).catch((error: NodeJS.ErrnoException) => {
        // The request may have been applied, and a retry could apply it twice.
        if (method !== "GET" && error.code !== "ECONNREFUSED")
          throw new HttpError(502, `${this.name}: ${error.message}`);
        reasons.push(`${url.host}: ${error.message}`);
      });
      if (!response) continue;
      if (response.status < 300) {
        this.preferred = index;
        return (response.body === "" ? undefined : JSON.parse(response.body)) as T;
      }
      if (response.status >= 400 && response.status < 500) throw new HttpError(response.status, errorMessage(response));
      reasons.push(`${url.host} returned ${response.status}`);
    }
    throw new HttpError(502, `${this.name} is unavailable (${reasons.join("; ")})`);
  }
}

/** The client for runs of jobs, on top of a Chronos service. */
export function jobClient(chronos: ServiceClient): ChronosClient {
  return new ChronosClient((path, method, body) => chronos.json(path, method, body));
}

/** Sends one request, with the credentials for that host. */
export function httpRequest(url: URL, request: Partial<Request> = {}): Promise<TextResponse> {
  return exchange(url, { urls: [], credentials: credentialsFor(url) }, { method: "GET", timeoutMs, ...request });
}

/** The `message` of a JSON error body, or the whole body. */
function errorMessage({ status, body }: TextResponse): string {
  try {
    return String(JSON.parse(body).message ?? body);
  } catch {
    return body || `HTTP ${status}`;
  }
}
