import type { Dial } from "../http/tunnel";
import type { MesosRole } from "../verdict/service-verdict";
import { type ConnectionOptions, exchange, type Request, type TextResponse } from "./connection";
import { MarathonError, MarathonUnreachable, parseErrorBody } from "./error";
import type { App, AppRequest, Deployment, DeploymentResult, Info, InstanceVolumes, QueueEntry, Task } from "./types";

export type AppEmbed =
  | "apps.tasks"
  | "apps.canary"
  | "apps.counts"
  | "apps.deployments"
  | "apps.lastTaskFailure"
  | "apps.failures"
  | "apps.failureHistory"
  | "apps.taskStats"
  | "apps.readiness";

export interface MarathonClientOptions extends ConnectionOptions {
  /** The timeout for each address. Default: 10,000 ms. */
  timeoutMs?: number;
  /** Replaces the HTTP transport, for example with a tunnel. */
  exchange?: (url: URL, request: Request) => Promise<TextResponse>;
}

interface CallOptions {
  query?: Record<string, string | readonly string[] | undefined>;
  body?: unknown;
}

/** A client for Marathon's REST API. It tries the instance that responded last first. */
export class MarathonClient {
  private preferred = 0;

  constructor(readonly options: MarathonClientOptions) {
    if (options.urls.length === 0) throw new Error("MarathonClient needs at least one base URL");
  }

  async apps(embed: readonly AppEmbed[] = []): Promise<App[]> {
    const { apps } = await this.call<{ apps: App[] }>("GET", "/v2/apps", { query: { embed } });
    return apps.map(withEmptyFields);
  }

  /** The app, or undefined when there is none with this id. */
  async tryFindApp(id: string, embed: readonly AppEmbed[] = []): Promise<App | undefined> {
    const found = await this.unlessAbsent(this.call<{ app?: App }>("GET", appPath(id), { query: { embed } }));
    // An invalid id, such as `.` or `a/tasks`, addresses another route.
    return found?.app && withEmptyFields(found.app);
  }

  /** The app's versions, newest first. */
  async versions(id: string): Promise<string[]> {
    return (await this.call<{ versions: string[] }>("GET", `${appPath(id)}/versions`)).versions;
  }

  /** Creates an app; MarathonError 409 when it exists. */
  async createApp(app: AppRequest & { id: string }): Promise<App> {
    return withEmptyFields(await this.call<App>("POST", "/v2/apps", { body: app }));
  }

  /**
   * Creates or updates an app.
   * @param replace whether omitted fields revert to their defaults
   */
  putApp(id: string, app: AppRequest, { replace = true, force = false } = {}): Promise<DeploymentResult> {
    const query = { partialUpdate: String(!replace), force: String(force) };
    return this.call("PUT", appPath(id), { query, body: app });
  }

  /** Deletes an app; undefined when there was none. */
  deleteApp(id: string, { force = true } = {}): Promise<DeploymentResult | undefined> {
    return this.unlessAbsent(this.call("DELETE", appPath(id), { query: { force: String(force) } }));
  }

  async tasks(id: string): Promise<Task[]> {
    return (await this.call<{ tasks: Task[] }>("GET", `${appPath(id)}/tasks`)).tasks;
  }

  deployments(): Promise<Deployment[]> {
    return this.call("GET", "/v2/deployments");
  }

  async queue(): Promise<QueueEntry[]> {
    return (await this.call<{ queue: QueueEntry[] }>("GET", "/v2/queue")).queue;
  }

  /** All persistent volumes, including those that belong to no app. Undefined if Marathon is too old to list them. */
  async persistentVolumes(): Promise<InstanceVolumes[] | undefined> {
    return (await this.unlessAbsent(this.call<{ volumes: InstanceVolumes[] }>("GET", "/v2/persistent-volumes")))
      ?.volumes;
  }

  /** Destroys persistent volumes that belong to no app, with their data. */
  async releasePersistentVolume(instanceId: string): Promise<void> {
    await this.call("DELETE", `/v2/persistent-volumes/${encodeURIComponent(instanceId)}`);
  }

  /** Replaces all tasks of an app in a rolling restart. */
  restartApp(id: string, { force = false } = {}): Promise<DeploymentResult> {
    return this.call("POST", `${appPath(id)}/restart`, { query: { force: String(force) } });
  }

  info(): Promise<Info> {
    return this.call("GET", "/v2/info");
  }

  /** `host:port` of the leader, or undefined when there is none. */
  async leader(): Promise<string | undefined> {
    return (await this.unlessAbsent(this.call<{ leader: string }>("GET", "/v2/leader")))?.leader;
  }

  /** Whether any instance responds to `/ping`. */
  async ping(): Promise<boolean> {
    try {
      await this.text("GET", "/ping", {});
      return true;
    } catch {
      return false;
    }
  }

  /** Sends any request. @throws MarathonError for a 4xx or 5xx, MarathonUnreachable without a response */
  async call<T>(method: string, path: string, options: CallOptions = {}): Promise<T> {
    const text = await this.text(method, path, options);
    try {
      // Deleting a pod returns no body.
      return (text === "" && method === "DELETE" ? undefined : JSON.parse(text)) as T;
    } catch {
      throw new Error(`${method} ${path} did not return JSON: ${text.slice(0, 200)}`);
    }
  }

  /**
   * Like {@link call}, for a response that is not JSON. A 502, 503 or 504 means that an instance has no ready leader, so the
   * next one is tried. A POST is retried only if it cannot have taken effect: after a 502 or a refused connection.
   */
  async text(method: string, path: string, { query = {}, body }: CallOptions): Promise<string> {
    const { urls, timeoutMs = 10_000 } = this.options;
    const reasons: string[] = [];
    let rejection: MarathonError | undefined;
    for (let tried = 0; tried < urls.length; tried++) {
      const index = (this.preferred + tried) % urls.length;
      const url = urlOf(urls[index] ?? "", path, query);
      try {
        const request = { method, body, timeoutMs };
        const response = this.options.exchange?.(url, request) ?? exchange(url, this.options, request);
        const { status, body: text } = await response;
        if (status < 400) {
          this.preferred = index;
          return text;
        }
        const error = new MarathonError(status, parseErrorBody(text), `${method} ${url.host}${path}`);
        const isRetryable = method === "POST" ? status === 502 : [502, 503, 504].includes(status);
        if (!isRetryable) throw error;
        rejection = error;
      } catch (error) {
        if (error instanceof MarathonError) throw error;
        reasons.push(`${url.host}: ${(error as Error).message}`);
        if (method === "POST" && (error as NodeJS.ErrnoException).code !== "ECONNREFUSED") break;
      }
    }
    throw rejection ?? new MarathonUnreachable(`${method} ${path}`, reasons);
  }

  /** A GET that returns undefined for a 404. */
  tryGet<T>(path: string): Promise<T | undefined> {
    return this.unlessAbsent(this.call<T>("GET", path));
  }

  private async unlessAbsent<T>(call: Promise<T>): Promise<T | undefined> {
    try {
      return await call;
    } catch (error) {
      if (error instanceof MarathonError && error.status === 404) return undefined;
      throw error;
    }
  }
}

/** Adds the empty fields that Marathon omits. */
function withEmptyFields(app: App): App {
  const empty = { env: {}, constraints: [], fetch: [], dependencies: [], healthChecks: [], readinessChecks: [] };
  const portDefinitions = app.portDefinitions?.map((port) => ({ ...port, labels: port.labels ?? {} }));
  return { ...empty, ...app, ...(portDefinitions ? { portDefinitions } : {}) };
}

/** `/v2/apps/a/b` for the app `/a/b`. The leading slash of the id is optional. */
export function resourcePath(collection: "apps" | "groups" | "pods", id: string): string {
  // A URL resolves `..`, so deleting the app `../groups` would delete everything.
  if (id.split("/").includes("..")) throw new MarathonError(400, { message: "an id cannot contain .." }, id);
  return ["/v2", collection, ...id.split("/").filter(Boolean).map(encodeURIComponent)].join("/");
}

// The trailing slash keeps an empty id from addressing the whole collection.
const appPath = (id: string): string => resourcePath("apps", id).replace(/^\/v2\/apps$/, "$&/");

function urlOf(base: string, path: string, query: CallOptions["query"] = {}): URL {
  const url = new URL(base.replace(/\/+$/, "") + path);
  for (const [name, value] of Object.entries(query)) {
    for (const one of typeof value === "string" ? [value] : (value ?? [])) url.searchParams.append(name, one);
  }
  return url;
}

/** The access to a cluster that operations on apps need. */
export interface MarathonAccess {
  marathon: MarathonClient;
  /** Opens connections into the cluster's network. */
  link: { dial: Dial };
  /** The name of the machine with an address, or the address if it is unknown. */
  machineName(address: string): string;
  /** The leading Mesos master's `GET /roles`, which has the quotas. */
  readRoles?(): Promise<{ roles: MesosRole[] }>;
}
