import { poll } from "@drover/lib/poll";
import { call, get, type HttpAnswer } from "../http";
import type { AzureCredentials, AzureEndpoints } from "./credentials";

/** A client for one subscription in Azure Resource Manager. */
export class Subscription {
  constructor(
    private readonly credentials: AzureCredentials,
    private readonly endpoints: AzureEndpoints,
  ) {}

  /** @param path relative to the subscription @throws Error that starts with `what` unless the request succeeds */
  get<Body>(path: string, version: string, what: string, query = ""): Promise<Body> {
    return get<Body>(`${this.url(path, version)}${query}`, { headers: this.headers }, what);
  }

  /** Sends a request and accepts any status. */
  call(method: "GET" | "POST", path: string, version: string, body?: unknown): Promise<HttpAnswer> {
    return call(this.url(path, version), { method, body, headers: this.headers });
  }

  /** Follows a 202 response to its result. @returns undefined if there is none within a minute */
  async resultOf(response: HttpAnswer): Promise<HttpAnswer | undefined> {
    if (response.status !== 202) return response;
    const { pathname, search } = new URL(String(response.headers.location));
    const check = async () => {
      const result = await call(this.endpoints.management + pathname + search, { headers: this.headers });
      return result.status !== 202 && result;
    };
    return poll(check, { timeoutMs: 60_000, intervalMs: 3_000 });
  }

  private get headers() {
    return { authorization: `Bearer ${this.credentials.token}` };
  }

  private url(path: string, version: string): string {
    const id = encodeURIComponent(this.credentials.subscriptionId);
    return `${this.endpoints.management}/subscriptions/${id}${path}?api-version=${version}`;
  }
}
