import type { IncomingMessage } from "node:http";
import { readText } from "@drover/lib/http/client";
import type { Dial } from "@drover/lib/http/tunnel";
import { MarathonClient } from "@drover/lib/marathon/client";
import { type ConnectionOptions, exchange, open, type TextResponse } from "@drover/lib/marathon/connection";
import { wordsOf } from "@drover/lib/marathon/error";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { MesosRole } from "@drover/lib/verdict/verdict";

/** The services behind the load balancer, by their name in the stack's `endpoints`. */
export type Service = "frontDoor" | "mesos" | "marathon" | "chronos";

/** A service is unreachable, or responded with a server error. */
export class ServiceUnavailableError extends Error {}

/** An idle timeout. */
const defaultTimeoutMs = 10_000;

const unavailable = ({ message }: Error) => Promise.reject(new ServiceUnavailableError(message));

/** A cluster's public APIs, which can be used without its state. */
export class ClusterApi {
  readonly marathon: MarathonClient;
  readonly link: { dial: Dial } = {
    dial: () => Promise.reject(new Error("reaching machines requires the Pulumi state")),
  };

  constructor(
    readonly name: string,
    readonly endpoints: Readonly<Record<string, string>>,
    private readonly connection: ConnectionOptions,
    private readonly timeoutMs = machineTimeout(defaultTimeoutMs),
  ) {
    this.marathon = new MarathonClient({ ...connection, timeoutMs });
  }

  /** Whether requests carry a user's session. Such a user has no SSH access. */
  get usesSingleSignOn(): boolean {
    return this.connection.headers?.authorization !== undefined;
  }

  /** Sends a request and returns the JSON response, or undefined if it is empty. */
  async request<T>(service: Service, path: string, options: { method?: string; body?: unknown } = {}) {
    const body = await readText(await this.open(service, path, options)).catch(unavailable);
    return (body === "" ? undefined : JSON.parse(body)) as T;
  }

  /** Sends a request and returns the response as a stream. */
  async open(
    service: Service,
    path: string,
    { method = "GET", body, timeoutMs = this.timeoutMs }: { method?: string; body?: unknown; timeoutMs?: number },
  ): Promise<IncomingMessage> {
    const response = await open(new URL(path, this.endpoints[service]), this.connection, {
      method,
      body,
      timeoutMs,
    }).catch(unavailable);
    const status = response.statusCode ?? 0;
    if (status < 400) return response;
    const text = `${service} returned ${status} for ${method} ${path}: ${wordsOf(await readText(response).catch(unavailable))}`;
    throw Object.assign(status >= 500 ? new ServiceUnavailableError(text) : new Error(text), { status });
  }

  /** Requests an app's URL without credentials. */
  getPublic(url: string): Promise<TextResponse> {
    const { urls, ca, lookup } = this.connection;
    return exchange(new URL(url), { urls, ca, lookup }, { method: "GET", timeoutMs: this.timeoutMs });
  }

  readRoles(): Promise<{ roles: MesosRole[] }> {
    return this.request("mesos", "/roles");
  }

  /** The name of the machine with this address, or the address if it is unknown. */
  machineName(address: string): string {
    return address;
  }
}
