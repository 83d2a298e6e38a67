import { poll } from "@drover/lib/poll";
import { bodyOf, type HttpResponse, parseBody } from "../http";
import type { Send } from "./sdk";

/** The API versions of the `@azure/arm-*` packages that the tests validate requests and responses with. */
export const versions = {
  authorization: "2022-04-01",
  compute: "2024-11-01",
  features: "2021-07-01",
  network: "2024-05-01",
  registry: "2025-11-01",
  resources: "2021-04-01",
  skus: "2021-07-01",
  subscriptions: "2022-12-01",
};

/** Drops a link's host, so that the token goes only to Resource Manager. */
function pathOf(link: string): string {
  const { pathname, search } = new URL(link);
  return pathname + search;
}

/** A client for one subscription in Azure Resource Manager. Paths are relative to the subscription. */
export class Subscription {
  constructor(
    private readonly id: string,
    private readonly send: Send,
  ) {}

  /** @throws Error that starts with `what` unless the request succeeds */
  get<Body>(path: string, version: string, what: string): Promise<Body> {
    return this.read(this.url(path, version), what);
  }

  /** The items on all pages of a list. @throws Error that starts with `what` unless every request succeeds */
  async list<Item>(path: string, version: string, what: string, query = ""): Promise<Item[]> {
    let items: Item[] = [];
    for (let next = this.url(path, version) + query; next; ) {
      const { value, nextLink } = await this.read<{ value: Item[]; nextLink?: string | null }>(next, what);
      items = items.concat(value);
      next = nextLink ? pathOf(nextLink) : "";
    }
    return items;
  }

  /** Sends a request and accepts any status. */
  call(method: "GET" | "POST", path: string, version: string, body?: unknown): Promise<HttpResponse> {
    return this.request(method, this.url(path, version), body);
  }

  /** Follows a 202 response to its result. @returns undefined if there is none within a minute */
  async resultOf(response: HttpResponse): Promise<HttpResponse | undefined> {
    if (response.status !== 202) return response;
    const check = async () => {
      const result = await this.request("GET", pathOf(String(response.headers.location)));
      return result.status !== 202 && result;
    };
    return poll(check, { timeoutMs: 60_000, intervalMs: 3_000 });
  }

  private async read<Body>(url: string, what: string): Promise<Body> {
    return bodyOf<Body>(await this.request("GET", url), url, what);
  }

  private async request(method: "GET" | "POST", url: string, body?: unknown): Promise<HttpResponse> {
    const { status, location, text } = await this.send(method, url, body);
    return { status, headers: { location }, body: parseBody(text) };
  }

  private url(path: string, version: string): string {
    return `/subscriptions/${encodeURIComponent(this.id)}${path}?api-version=${version}`;
  }
}
