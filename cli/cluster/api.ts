import type { IncomingMessage } from "node:http";
import type { Dial } from "@drover/lib/http/tunnel";
import { MarathonClient } from "@drover/lib/marathon/client";
import { type Answer, type ConnectionOptions, exchange, open, readText } from "@drover/lib/marathon/connection";
import { wordsOf } from "@drover/lib/marathon/error";

/** Services that answer behind the front door, as the stack's endpoints call them. */
export type Service = "frontDoor" | "mesos" | "marathon" | "chronos";

/** A service behind the front door gives no answer, or none that is its own. */
export class ServiceUnavailableError extends Error {}

/** Silence after which an answer is no longer waited for, in milliseconds. */
const silenceLimitMs = 10_000;

const away = ({ message }: Error) => Promise.reject(new ServiceUnavailableError(message));

/** A running cluster as far as it is reached through its front door, which takes no state. */
export class ClusterApi {
  readonly marathon: MarathonClient;
  readonly link: { dial: Dial } = { dial: () => Promise.reject(new Error("machines are reached with the state only")) };

  constructor(
    readonly name: string,
    readonly endpoints: Readonly<Record<string, string>>,
    private readonly way: ConnectionOptions,
    private readonly timeoutMs = silenceLimitMs,
  ) {
    this.marathon = new MarathonClient({ ...way, timeoutMs });
  }

  /** Asks a service behind the front door, and gives its JSON, or undefined where it answers nothing. */
  async request<T>(service: Service, path: string, question: { method?: string; body?: unknown } = {}) {
    const body = await readText(await this.open(service, path, question)).catch(away);
    return (body === "" ? undefined : JSON.parse(body)) as T;
  }

  /** The same for an answer that is read as it comes. */
  async open(
    service: Service,
    path: string,
    { method = "GET", body, timeoutMs = this.timeoutMs }: { method?: string; body?: unknown; timeoutMs?: number },
  ): Promise<IncomingMessage> {
    const answer = await open(new URL(path, this.endpoints[service]), this.way, { method, body, timeoutMs }).catch(
      away,
    );
    const status = answer.statusCode ?? 0;
    if (status < 400) return answer;
    const text = `${service} answers ${status} to ${method} ${path}: ${wordsOf(await readText(answer).catch(away))}`;
    throw Object.assign(status >= 500 ? new ServiceUnavailableError(text) : new Error(text), { status });
  }

  /** A page of an app at the front door, as anybody would get it. */
  getPublic(url: string): Promise<Answer> {
    const { urls, ca, lookup } = this.way;
    return exchange(new URL(url), { urls, ca, lookup }, { method: "GET", timeoutMs: this.timeoutMs });
  }

  /** The name of the machine that has an address; the address itself where no name is known. */
  machineName(address: string): string {
    return address;
  }
}
