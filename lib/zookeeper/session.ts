import { type Client, createClient, State } from "node-zookeeper-client";
import { type Credentials, formatCredentials } from "../credentials";
import { ZookeeperError } from "./errors";

/** `expired` and `closed` are final: the ephemeral nodes are or will be deleted, and a new client is needed. */
export type SessionState = "connected" | "disconnected" | "expired" | "closed";

const probesPerTimeout = 12;

interface Socket {
  destroy(): void;
  bytesRead: number;
  connecting: boolean;
}

/** Undeclared internals of the library's client, needed to drop an unresponsive connection. */
interface Internals {
  connectionManager: { socket?: Socket; pendingBuffer: Buffer | null; onSocketConnected(): void };
}

/**
 * Tracks whether a ZooKeeper session is still valid, which a leader must know.
 * The library detects neither an unresponsive server, before or after the handshake, nor expiry while disconnected. So
 * this class probes the server twelve times per timeout and drops an unresponsive connection to move to the next
 * server. It expires one timeout after the last successful request was sent, which is never later than the servers
 * expire it.
 */
export class Session {
  readonly client: Client;
  private current: SessionState = "disconnected";
  private readonly listeners = new Set<(state: SessionState) => void>();
  private readonly probe: NodeJS.Timeout;
  private expiry: NodeJS.Timeout | undefined;
  /** When the last successful request was sent. */
  private lastConfirmedMs = 0;
  private authFailed = false;
  /** The connection at the last probe, and how many bytes it had received. */
  private seen: { socket: Socket | undefined; bytesRead: number; idleProbes: number } | undefined;

  constructor(
    private readonly servers: string[],
    timeoutMs: number,
    credentials?: readonly Credentials[],
  ) {
    this.client = createClient(servers.join(","), { sessionTimeout: timeoutMs, spinDelay: 500, retries: 0 });
    for (const each of credentials ?? []) {
      this.client.addAuthInfo("digest", Buffer.from(formatCredentials(each)));
    }
    this.client.on("state", (state: State) => this.onLibraryState(state));
    this.client.connect();
    this.probe = setInterval(() => this.check(), timeoutMs / probesPerTimeout);
  }

  get state(): SessionState {
    return this.current;
  }

  /** Calls back on every state change. Returns a function that unsubscribes. */
  onState(listener: (state: SessionState) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Resolves when the session is connected.
   * @throws ZookeeperError CONNECTION_LOSS after `waitMs`, SESSION_EXPIRED or AUTH_FAILED at once
   */
  async connected(operation: string, path: string, waitMs: number): Promise<void> {
    if (this.current === "connected") {
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const settle = () => {
        if (this.current === "disconnected") {
          return;
        }
        clearTimeout(timer);
        stop();
        if (this.current === "connected") {
          resolve();
        } else {
          reject(this.endedError(operation, path));
        }
      };
      const stop = this.onState(settle);
      const timer = setTimeout(() => {
        stop();
        const detail = `no connection to ${this.servers.join(",")} within ${waitMs} ms`;
        reject(new ZookeeperError("CONNECTION_LOSS", path, operation, detail));
      }, waitMs);
      settle();
    });
  }

  /** Closes the session, which deletes its ephemeral nodes immediately. Waits up to 2 s for the server. */
  async close(): Promise<void> {
    if (this.current === "closed" || this.current === "expired") {
      return;
    }
    const gone = new Promise<void>((resolve) => this.client.once("disconnected", resolve));
    const reachable = this.current === "connected";
    this.moveTo("closed");
    this.client.close();
    this.forbidConnecting();
    if (reachable) {
      let timer: NodeJS.Timeout | undefined;
      const limit = new Promise<void>((resolve) => {
        timer = setTimeout(resolve, 2000);
      });
      await Promise.race([gone, limit]);
      clearTimeout(timer);
    }
    this.drop();
  }

  private onLibraryState(state: State): void {
    if (state === State.SYNC_CONNECTED) {
      this.moveTo("connected");
      this.confirmAlive(Date.now());
    } else if (state === State.EXPIRED) {
      this.moveTo("expired");
    } else if (state === State.AUTH_FAILED) {
      this.authFailed = true;
      this.moveTo("expired");
    } else {
      // The library would prepend a partial response to the first response on the next connection.
      this.internals.connectionManager.pendingBuffer = null;
      this.moveTo("disconnected");
    }
  }

  /** Any response proves that the session was valid when its request was sent. */
  confirmAlive(sentMs: number): void {
    if (this.current !== "connected" || sentMs < this.lastConfirmedMs) {
      return;
    }
    this.lastConfirmedMs = sentMs;
    clearTimeout(this.expiry);
    const leftMs = sentMs + this.client.getSessionTimeout() - Date.now();
    // setImmediate lets responses that arrived while this process was busy be read first.
    this.expiry = setTimeout(() => setImmediate(() => this.expireUnlessRenewed(sentMs)), leftMs);
  }

  private check(): void {
    this.dropIfUnresponsive();
    if (this.current === "connected") {
      const sentMs = Date.now();
      this.client.exists("/", (error) => {
        if (!error) {
          this.confirmAlive(sentMs);
        }
      });
    }
  }

  /**
   * Drops a connection that received nothing for a third of the timeout: the next server must respond well before
   * leases are released. Counts probes instead of time, so that a pause of this process is not blamed on the server.
   */
  private dropIfUnresponsive(): void {
    const { socket } = this.internals.connectionManager;
    const bytesRead = socket?.bytesRead ?? 0;
    if (this.seen?.socket !== socket || this.seen?.bytesRead !== bytesRead) {
      this.seen = { socket, bytesRead, idleProbes: 0 };
      return;
    }
    // The kernel accepts connections even for a busy server, so do not wait for a machine that has not accepted.
    if (socket?.connecting || ++this.seen.idleProbes >= probesPerTimeout / 3) {
      this.drop();
    }
  }

  private expireUnlessRenewed(sentMs: number): void {
    if (this.lastConfirmedMs === sentMs && this.current !== "closed") {
      this.expire();
    }
  }

  private expire(): void {
    this.moveTo("expired");
    this.client.close();
    this.forbidConnecting();
    this.drop();
  }

  private moveTo(state: SessionState): void {
    if (this.current === state || this.current === "expired" || this.current === "closed") {
      return;
    }
    this.current = state;
    if (state === "expired" || state === "closed") {
      clearInterval(this.probe);
      clearTimeout(this.expiry);
    }
    for (const listener of [...this.listeners]) {
      listener(state);
    }
  }

  private endedError(operation: string, path: string): ZookeeperError {
    const code = this.authFailed ? "AUTH_FAILED" : "SESSION_EXPIRED";
    return new ZookeeperError(code, path, operation, this.current === "closed" ? "the client is closed" : code);
  }

  /** A pending connection attempt would misread the server's handshake as a response and throw. */
  private forbidConnecting(): void {
    this.internals.connectionManager.onSocketConnected = () => this.drop();
  }

  private drop(): void {
    this.internals.connectionManager.socket?.destroy();
  }

  private get internals(): Internals {
    return this.client as unknown as Internals;
  }
}
