import { createSecureContext, type SecureContext } from "node:tls";
import { type HttpResponse, sendRequest } from "@drover/lib/http/client";
import type { Outputs } from "../../../cli/pulumi/state";

export interface HttpRequest {
  method?: string;
  /** Sent as JSON. */
  body?: unknown;
  /** Send the cluster's user and password. */
  password?: boolean;
  /** Default 10. */
  timeoutSeconds?: number;
}

/** An HTTPS client for the cluster's load balancer that verifies the cluster's certificate. */
export class PublicEndpoint {
  readonly domain: string;
  readonly httpsPort: number;
  /** Creating it costs about as much as a request. */
  private readonly trust: { secureContext: SecureContext };

  constructor(private readonly outputs: Outputs) {
    const url = new URL(outputs.endpoints.frontDoor ?? "");
    this.domain = url.hostname;
    this.httpsPort = Number(url.port) || 443;
    this.trust = { secureContext: createSecureContext({ ca: outputs.caCertificate }) };
  }

  /** `name.<domain>`, the host of an alias or an app. */
  host(name: string): string {
    return `${name}.${this.domain}`;
  }

  /** Sends one request on a new connection. */
  request(name: string, path: string, request: HttpRequest = {}): Promise<HttpResponse> {
    const { method = "GET", body, timeoutSeconds = 10 } = request;
    const { username, password } = this.outputs.credentials;
    const host = this.host(name);
    return sendRequest(`https://${this.outputs.frontDoorAddress}:${this.httpsPort}${path}`, {
      method,
      json: body,
      timeoutMs: timeoutSeconds * 1000,
      headers: { host: `${host}:${this.httpsPort}` },
      servername: host,
      ...this.trust,
      agent: false,
      ...(request.password && { auth: `${username}:${password}` }),
    });
  }

  /** Sends one request without TLS. */
  requestPlain(name: string, path: string, httpPort: number): Promise<HttpResponse> {
    const headers = { host: `${this.host(name)}:${httpPort}` };
    return sendRequest(`http://${this.outputs.frontDoorAddress}:${httpPort}${path}`, { headers, timeoutMs: 10_000 });
  }

  /** Sends an authenticated request to Marathon and parses the body. Throws on a status of 400 or higher. */
  async marathon<T>(path: string, request: HttpRequest = {}): Promise<T> {
    return this.api("marathon", path, request);
  }

  /** Sends an authenticated request to the leading Mesos master. */
  async mesos<T>(path: string): Promise<T> {
    return this.api("mesos", path, {});
  }

  private async api<T>(name: string, path: string, request: HttpRequest): Promise<T> {
    const { status, body } = await this.request(name, path, { ...request, password: true });
    if (status >= 400) throw new Error(`${request.method ?? "GET"} ${name} ${path} returned ${status}: ${body}`);
    return (body === "" ? undefined : JSON.parse(body)) as T;
  }
}
