import { Agent } from "node:http";
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { inspect } from "node:util";
import { untilAborted, withDeadline } from "@drover/lib/poll";
import type Docker from "dockerode";
import { pauseAfterRejectionMs } from "../ssh/penalties";
import type { Address } from "./address";
import { parseAddress } from "./address";
import { SshConnection, SshError, sshArguments } from "./ssh-connection";
import { classify, HostUnreachable } from "./unreachable";

/** The newest supported API version. Older engines are addressed in their own version. */
const NEWEST_API = "1.48";

/** Timeouts for an engine's first response: short to check whether it exists, long to create something on it. */
export const CONNECT_TIMEOUT_MS = { short: 6_000, long: 15_000 };
export type ConnectTimeout = keyof typeof CONNECT_TIMEOUT_MS;

/** How long a failed connection is cached for callers with the short timeout. */
const FAILURE_CACHE_MS = 10_000;
const RETRY_INTERVAL_MS = 500;

/** A connected Docker client and the negotiated API version. */
export interface Connection {
  docker: Docker;
  apiVersion: string;
}

/** A local or ssh Docker engine. Connections are opened on first use. */
export class DockerHost {
  /** The address as it was given, for messages. */
  readonly name: string;
  readonly remote: boolean;
  /** How long a machine may stay silent: at least as long as its SSH options allow. */
  private readonly unresponsiveMs: number;
  private readonly newAgent: () => ReturnType<typeof createAgent>;
  private agent: ReturnType<typeof createAgent>;
  private connection: Promise<Connection> | undefined;
  private failure: { error: Error; until: number } | undefined;

  constructor(host: string | undefined, sshOpts: readonly string[] = []) {
    const address = parseAddress(host);
    this.name = address.text;
    this.remote = address.kind === "ssh";
    const sshSeconds = Number(/ConnectTimeout=(\d+)/.exec(sshOpts.join(" "))?.[1] ?? 0);
    this.unresponsiveMs = Math.max(CONNECT_TIMEOUT_MS.long, sshSeconds * 1000);
    this.newAgent = () => createAgent(address, sshOpts);
    this.agent = this.newAgent();
  }

  /**
   * Runs `work` with a connection. If the connection breaks, `work` runs once more on a new one, so it must be idempotent.
   * @throws HostUnreachable when the engine does not respond within the timeout
   */
  async use<T>(timeout: ConnectTimeout, signal: AbortSignal, work: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = await this.connect(timeout, signal);
    try {
      return await work(connection);
    } catch (error) {
      if (!isBrokenConnection(error)) throw error;
      this.close();
      return await work(await this.connect(timeout, signal));
    }
  }

  /** Closes all connections. */
  close(): void {
    this.connection = undefined;
    this.agent.destroy();
    this.agent = this.newAgent();
  }

  private async connect(timeout: ConnectTimeout, signal: AbortSignal): Promise<Connection> {
    if (timeout === "short" && this.failure !== undefined && Date.now() < this.failure.until) throw this.failure.error;
    for (;;) {
      this.connection ??= this.attempt(CONNECT_TIMEOUT_MS[timeout], signal);
      const pending = this.connection;
      try {
        return await pending;
      } catch (error) {
        if (this.connection === pending) this.close();
        // A caller with the long timeout retries if it shared an attempt that had the short one.
        if (
          !(error instanceof HostUnreachable) ||
          timeout === "short" ||
          error.timeoutMs >= CONNECT_TIMEOUT_MS[timeout]
        )
          throw error;
      }
    }
  }

  /**
   * Retries until the timeout, because a machine that has just booted refuses connections. An unresponsive machine
   * always gets the longest timeout, so that a busy one does not count as deleted.
   */
  private async attempt(timeoutMs: number, signal: AbortSignal): Promise<Connection> {
    const started = Date.now();
    let cause: Error | undefined;
    for (;;) {
      try {
        const leftMs = started + this.unresponsiveMs - Date.now();
        const timeout = new ConnectTimeoutError("no response before the timeout");
        const connection = await withDeadline(untilAborted(this.negotiate(), signal), leftMs, timeout);
        this.failure = undefined;
        return connection;
      } catch (error) {
        signal.throwIfAborted();
        // An attempt that timed out has no useful error, so keep the previous one.
        if (!(error instanceof ConnectTimeoutError) || cause === undefined) cause = error as Error;
        const isUnresponsive = cause instanceof ConnectTimeoutError || cause.message.includes("timed out");
        const waitMs = isUnresponsive ? this.unresponsiveMs : timeoutMs;
        const failure = classify(cause, this.name, this.remote, waitMs);
        const isWrongKey = /host key verification failed/i.test(cause.message);
        const pauseMs = /Permission denied \(/.test(cause.message) ? pauseAfterRejectionMs : RETRY_INTERVAL_MS;
        if (!this.remote || isWrongKey || Date.now() + pauseMs >= started + waitMs) {
          this.failure = { error: failure, until: Date.now() + FAILURE_CACHE_MS };
          throw failure;
        }
        await delay(pauseMs);
      }
    }
  }

  private async negotiate(): Promise<Connection> {
    const { default: Client } = await import("dockerode");
    const { agent } = this;
    const options = { protocol: "http", host: "http://docker", agent } as const;
    const { ApiVersion } = await new Client(options).version();
    const apiVersion = compareApiVersions(ApiVersion, NEWEST_API) < 0 ? ApiVersion : NEWEST_API;
    return { docker: new Client({ ...options, version: `v${apiVersion}` }), apiVersion };
  }
}

/** Negative when `a` is older than `b`, zero when they are the same. */
export function compareApiVersions(a: string, b: string): number {
  const [majorA = 0, minorA = 0] = a.split(".").map(Number);
  const [majorB = 0, minorB = 0] = b.split(".").map(Number);
  return majorA - majorB || minorA - minorB;
}

class ConnectTimeoutError extends Error {}

/** Distinguishes transport errors from engine responses, which have a status code. */
function isBrokenConnection(error: unknown): boolean {
  if (!(error instanceof Error) || "statusCode" in error) return false;
  const code = (error as NodeJS.ErrnoException).code ?? "";
  return error instanceof SshError || ["ECONNRESET", "EPIPE", "ECONNREFUSED", "ENOENT"].includes(code);
}

/** Each ssh connection needs a process on both ends; local sockets are cheap. */
const MAX_CONNECTIONS = { ssh: 4, unix: 32 };

const SSH_CONNECT_SECONDS = 15;

/** A keep-alive connection pool for one Docker engine. */
function createAgent(address: Address, sshOpts: readonly string[]): Agent {
  const agent = new Agent({
    keepAlive: true,
    maxSockets: MAX_CONNECTIONS[address.kind],
    maxFreeSockets: MAX_CONNECTIONS[address.kind],
  });
  const open = (): Duplex =>
    address.kind === "unix"
      ? createConnection(address.path)
      : new SshConnection(sshArguments(address, sshOpts, SSH_CONNECT_SECONDS));
  // For every request, dockerode formats its options for a debug log, even a disabled one. That would include all sockets.
  return Object.assign(agent, { createConnection: open, [inspect.custom]: () => "Agent" });
}

/**
 * Arguments for dockerode's create calls. By default it also copies the body into the URL, which truncates long bodies
 * and exposes secrets. These two keys keep the body and the query apart.
 */
export function requestBody<T extends object>(body: T, query: Record<string, string> = {}): T {
  return { _body: body, _query: query } as unknown as T;
}
