import type { Dial } from "../http/tunnel";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { credentialsAt, type Keyring, readKeyring } from "./keyring";

/** Shorter than one rotation step, which a command that follows a log may outlast. */
const keyringCacheMs = 30_000;

/**
 * Clients try each core machine's service in turn, and each try would wait for all machines again. So a failure to connect
 * is remembered for this share of the time that it took. A refused connection can still be retried at once.
 */
const failureMemory = 0.1;

/**
 * Tunnels into the cluster's network through any reachable core machine. No service has to be exposed, and one failed
 * machine does not hide the others.
 */
export class ClusterLink {
  private current: Promise<SshConnection> | undefined;
  private failure: { error: Error; expiresMs: number } | undefined;
  private cached: { keyring: Promise<Keyring | undefined>; expiresMs: number } | undefined;

  /** @param machines a function is called for each new connection, for machines that may be replaced meanwhile */
  constructor(private readonly machines: readonly SshTarget[] | (() => readonly SshTarget[])) {}

  /** Uses a connection that the caller is opening anyway, and never another. Call it before the first tunnel. */
  adopt(connection: Promise<SshConnection>): void {
    connection.catch(() => {});
    this.current = connection;
  }

  /** The shared connection, opened on first use. @throws the last machine's error when none is reachable */
  private connection(): Promise<SshConnection> {
    this.current ??= this.connect().catch((error) => {
      this.current = undefined;
      throw error;
    });
    return this.current;
  }

  private async connect(): Promise<SshConnection> {
    const startedMs = Date.now();
    if (this.failure && startedMs < this.failure.expiresMs) throw this.failure.error;
    let lastError = new Error("there is no core machine to connect to");
    for (const machine of typeof this.machines === "function" ? this.machines() : this.machines) {
      try {
        const connection = await SshConnection.connect(machine);
        connection.onClose(() => {
          this.current = undefined;
        });
        return connection;
      } catch (error) {
        lastError = error as Error;
      }
    }
    const nowMs = Date.now();
    this.failure = { error: lastError, expiresMs: nowMs + Math.floor((nowMs - startedMs) * failureMemory) };
    throw lastError;
  }

  /** Opens a TCP connection from inside the cluster. */
  readonly dial: Dial = Object.assign(
    async (address: string, port: number) => (await this.connection()).dial(address, port),
    {
      credentialsFor: async (port: number) => credentialsAt(port, await this.keyring()),
    },
  );

  /** The services' credentials; undefined without internal authentication. */
  keyring(): Promise<Keyring | undefined> {
    if (this.cached && Date.now() < this.cached.expiresMs) return this.cached.keyring;
    const keyring = this.connection().then(readKeyring);
    this.cached = { keyring, expiresMs: Date.now() + keyringCacheMs };
    keyring.catch(() => {
      this.cached = undefined;
    });
    return keyring;
  }

  close(): void {
    this.current?.then(
      (connection) => connection.close(),
      () => {},
    );
  }
}
