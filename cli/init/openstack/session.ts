import { readFileSync } from "node:fs";
import { call, get, type HttpRequest, type HttpResponse } from "../http";
import type { OpenStackCredentials } from "./credentials";

/** Keystone's token response. */
interface Token {
  token: {
    user: { id: string };
    project?: { id: string; name: string };
    catalog?: { type: string; endpoints: { interface: string; region_id?: string; url: string }[] }[];
  };
}

/** An authenticated client for the project's services. */
export class Session {
  constructor(
    private readonly token: string,
    private readonly catalog: NonNullable<Token["token"]["catalog"]>,
    readonly projectId: string,
    readonly userId: string,
    private readonly region: string | undefined,
    private readonly ca: string | undefined,
  ) {}

  /** The public endpoint of a service type in the region. */
  endpoint(type: string): string | undefined {
    const found = this.catalog
      .flatMap((service) => (service.type === type ? service.endpoints : []))
      .find((endpoint) => endpoint.interface === "public" && (!this.region || endpoint.region_id === this.region));
    return found?.url.replace(/\/+$/, "");
  }

  /** Cinder's endpoint. Current releases register it as `block-storage`, and earlier ones as `volumev3`. */
  cinder(): string | undefined {
    return this.endpoint("volumev3") ?? this.endpoint("block-storage");
  }

  /** Sends a request and accepts any status. */
  call(method: HttpRequest["method"], url: string, body?: unknown): Promise<HttpResponse> {
    return call(url, { method, body, headers: { "x-auth-token": this.token }, ca: this.ca });
  }

  get<Body>(url: string, what: string): Promise<Body> {
    return get<Body>(url, { headers: { "x-auth-token": this.token }, ca: this.ca }, what);
  }
}

/** @throws Error when Keystone rejects the credentials, or they have no project scope */
export async function logIn({ authUrl, auth, region, caFile }: OpenStackCredentials): Promise<Session> {
  const ca = caFile === undefined ? undefined : readFileSync(caFile, "utf8");
  const url = `${authUrl}/v3/auth/tokens`;
  const answer = await call(url, { method: "POST", body: auth, ca });
  if (answer.status !== 201) {
    throw new Error(
      `Keystone rejected the credentials: ${url} returned ${answer.status}. Check the user, password and project.`,
    );
  }
  const { token } = answer.body as Token;
  if (!token.project) throw new Error("the credentials have no project scope: set OS_PROJECT_NAME");
  const id = String(answer.headers["x-subject-token"]);
  return new Session(id, token.catalog ?? [], token.project.id, token.user.id, region, ca);
}
