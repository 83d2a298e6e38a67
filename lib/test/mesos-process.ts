import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { docker } from "./image";
import { freePort, portRange } from "./port";
import { ServerProcess } from "./server-process";
import { waitFor } from "./wait";

/** Without the timeout, a request that arrives while Mesos starts can wait forever for one of the gauges. */
const metricsPath = "/metrics/snapshot?timeout=5secs";

/** A local `mesos-master` process. */
export class MesosMaster extends ServerProcess {
  /** Starts a master on 127.0.0.1, by default on a free port, and waits until it is healthy. */
  static async start(programs: string, flags: Record<string, string>, givenPort?: number): Promise<MesosMaster> {
    const port = givenPort ?? (await freePort());
    const environment = {
      MESOS_IP: "127.0.0.1",
      MESOS_PORT: String(port),
      MESOS_HOSTNAME: "127.0.0.1",
      MESOS_QUORUM: "1",
      MESOS_ZK_SESSION_TIMEOUT: "5secs",
      MESOS_ALLOCATION_INTERVAL: "100ms",
      MESOS_WEBUI_DIR: join(programs, "webui"),
      ...flags,
    };
    const master = new MesosMaster("the master", port, [], environment, join(programs, "mesos-master"));
    await waitFor(`the master on port ${port}`, () => master.get("/health").then(({ ok }) => ok), 60_000);
    return master;
  }

  get(path: string, headers: Record<string, string> = {}): Promise<Response> {
    return fetch(this.url + path, { redirect: "manual", headers });
  }

  async json<T = Record<string, unknown>>(path: string): Promise<T> {
    return (await this.get(path)).json() as Promise<T>;
  }

  post(path: string, body: unknown, headers: Record<string, string> = {}): Promise<Response> {
    return fetch(this.url + path, {
      method: "POST",
      redirect: "manual",
      headers: { "Content-Type": "application/json", ...headers },
      body: typeof body === "string" ? body : JSON.stringify(body),
    });
  }

  metrics(): Promise<Record<string, number>> {
    return this.json(metricsPath);
  }

  async metric(name: string): Promise<number | undefined> {
    return (await this.metrics())[name];
  }

  /** Whether its replica of the replicated log can vote. */
  async hasLog(): Promise<boolean> {
    return (await this.metric("registrar/log/recovered")) === 1;
  }

  /** Whether it is the leader and accepts subscriptions. */
  async isReady(): Promise<boolean> {
    return (await this.metric("master/elected")) === 1 && (await this.hasLog());
  }
}

/** Waits for the leading master. */
export function leaderOf(masters: MesosMaster[], timeoutMs = 15_000): Promise<MesosMaster> {
  return waitFor(
    "a leading master",
    async () => {
      for (const master of masters) if (!master.hasEnded && (await master.isReady())) return master;
      return undefined;
    },
    timeoutMs,
  );
}

/** A local `mesos-agent` process, with a work directory that survives restarts. */
export class MesosAgent {
  readonly workDir = mkdtempSync(join(tmpdir(), "mesos-agent-work-"));
  private child: ServerProcess | undefined;

  private constructor(
    /** The directory of the Mesos binaries. */
    public programs: string,
    readonly port: number,
    /** The first of the ports that it offers to tasks. */
    readonly taskPort: number,
    private readonly flags: Record<string, string>,
  ) {}

  static async create(programs: string, flags: Record<string, string>): Promise<MesosAgent> {
    const [first, last] = await portRange();
    const resources = `cpus:4;mem:2048;disk:4096;ports:[${first}-${last}]`;
    return new MesosAgent(programs, await freePort(), first, { MESOS_RESOURCES: resources, ...flags });
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.child?.pid ?? 0;
  }

  /** The output since the last start. */
  get output(): string {
    return this.child?.output ?? "";
  }

  start(changes: Record<string, string> = {}): void {
    const flags = {
      MESOS_IP: "127.0.0.1",
      MESOS_PORT: String(this.port),
      MESOS_HOSTNAME: "127.0.0.1",
      MESOS_WORK_DIR: this.workDir,
      MESOS_RUNTIME_DIR: join(this.workDir, "runtime"),
      MESOS_FETCHER_CACHE_DIR: join(this.workDir, "fetcher"),
      MESOS_LAUNCHER_DIR: join(this.programs, "libexec"),
      MESOS_DOCKER: join(this.programs, "libexec", "mesos-docker"),
      MESOS_LAUNCHER: "posix",
      MESOS_ISOLATION: "posix/cpu,posix/mem",
      MESOS_CONTAINERIZERS: "docker,mesos",
      // Several agents share the host's Docker and must not kill each other's containers.
      MESOS_DOCKER_KILL_ORPHANS: "false",
      MESOS_SYSTEMD_ENABLE_SUPPORT: "false",
      MESOS_SWITCH_USER: "false",
      MESOS_REGISTRATION_BACKOFF_FACTOR: "100ms",
      MESOS_ZK_SESSION_TIMEOUT: "5secs",
      ...this.flags,
      ...changes,
    };
    const child = new ServerProcess("the agent", this.port, [], flags, join(this.programs, "mesos-agent"));
    this.child = child;
    // Recovery fails if another test removes a container while the agent inspects it. Restart, as systemd would.
    child.onClose(() => {
      if (this.child === child && /Failed to perform recovery.*No such/i.test(child.output)) this.start(changes);
    });
  }

  /** Sends a signal and waits for the exit. @returns the exit status */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    await this.child?.end(signal);
    return this.child?.exitCode ?? null;
  }

  /** Waits for the exit. @returns the exit status, or null if killed by a signal */
  async ended(): Promise<number | null> {
    await this.child?.ended();
    return this.child?.exitCode ?? null;
  }

  async get(path: string): Promise<{ status: number; body: string }> {
    const response = await fetch(this.url + path);
    return { status: response.status, body: await response.text() };
  }

  async json<T = Record<string, unknown>>(path: string): Promise<T> {
    return JSON.parse((await this.get(path)).body) as T;
  }

  /** Undefined while the agent starts: Mesos can crash on a metrics request before it serves `/health`. */
  async metric(name: string): Promise<number | undefined> {
    if ((await this.get("/health")).status !== 200) return undefined;
    return (await this.json<Record<string, number>>(metricsPath))[name];
  }

  async call(body: unknown, authorization?: string): Promise<{ status: number; body: string }> {
    const headers = { "Content-Type": "application/json", ...(authorization && { Authorization: authorization }) };
    const response = await fetch(`${this.url}/api/v1`, { method: "POST", headers, body: JSON.stringify(body) });
    return { status: response.status, body: await response.text() };
  }

  /** The process groups of all executors that the agent started, including exited ones. */
  private executors(): number[] {
    return readdirSync(this.workDir, { recursive: true, encoding: "utf8" })
      .filter((file) => basename(file) === "forked.pid")
      .map((file) => Number(readFileSync(join(this.workDir, file), "utf8")));
  }

  /** Kills the agent and its tasks, and deletes its files. */
  async remove(): Promise<void> {
    await this.child?.end("SIGKILL");
    // Each task has its own process group.
    for (const group of this.executors().flatMap((executor) => [executor, ...descendantsOf(executor)])) {
      try {
        process.kill(-group, "SIGKILL");
      } catch {
        // Already exited.
      }
    }
    await this.removeContainers();
    rmSync(this.workDir, { recursive: true, force: true });
  }

  /** Mesos keeps exited containers for hours. This agent's are those that mount one of its sandboxes. */
  private async removeContainers(): Promise<void> {
    const all = await docker("ps", "--all", "--no-trunc", "--filter", "name=mesos-", "--format", "{{.ID}} {{.Mounts}}");
    const own = all.split("\n").filter((line) => line.includes(`${this.workDir}/`));
    if (own.length > 0) await docker("rm", "--force", "--volumes", ...own.map((line) => line.split(" ")[0] ?? ""));
  }
}

/** Tolerates processes that exit during the scan. */
export function descendantsOf(pid: number): number[] {
  try {
    const threads = `/proc/${pid}/task`;
    const lists = readdirSync(threads).map((thread) => readFileSync(join(threads, thread, "children"), "utf8"));
    const children = lists.join(" ").split(" ").filter(Boolean).map(Number);
    return children.flatMap((child) => [child, ...descendantsOf(child)]);
  } catch {
    return [];
  }
}
