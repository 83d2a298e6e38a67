import type { Duplex } from "node:stream";
import { Client, type ClientChannel, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import { responseFrom } from "../waits";
import { acceptHostKey, pinnedKeys } from "./known-hosts";
import { machineTimeout } from "./timeouts";

/** How to reach a machine. */
export interface SshTarget {
  /** Name for messages. */
  hostname: string;
  /** The environment that the machine belongs to, for the commands in messages. */
  stack: string;
  address: string;
  /** Default 22. */
  port?: number;
  user: string;
  /** OpenSSH private key. */
  privateKey: string;
  /** The name under which the host key is pinned. */
  hostKeyAlias: string;
  /** The known_hosts file, absolute or relative to the working directory. */
  knownHostsFile: string;
  /** The jump host, if the machine is not directly reachable. */
  bastion?: SshTarget;
}

/** Even a very busy machine's kernel accepts a connection at once, so a machine that is down fails as fast with any setting. */
const tcpTimeoutMs = 10_000;

const loginTimeoutMs = 10_000;
const keepaliveIntervalMs = 5_000;
const missedKeepalives = 3;

const slowMachineAdvice = "If the machine is only slow, raise drover:readyTimeoutSeconds";

/** ssh2's defaults, in its order. */
const hostKeyAlgorithms: readonly ServerHostKeyAlgorithm[] = [
  "ssh-ed25519",
  "ecdsa-sha2-nistp256",
  "ecdsa-sha2-nistp384",
  "ecdsa-sha2-nistp521",
  "rsa-sha2-512",
  "rsa-sha2-256",
  "ssh-rsa",
];

/**
 * Puts the pinned key's algorithms first, so that a server with several keys presents that one. The others stay on
 * offer: a server without the pinned key is then reported as a key mismatch, not as a failed negotiation.
 */
function pinnedFirst({ knownHostsFile, hostKeyAlias }: SshTarget): ServerHostKeyAlgorithm[] {
  const types = pinnedKeys(knownHostsFile, hostKeyAlias).map(({ type }) => type);
  const isPinned = (algorithm: string) => types.includes(algorithm.startsWith("rsa-") ? "ssh-rsa" : algorithm);
  return [...hostKeyAlgorithms].sort((a, b) => Number(isPinned(b)) - Number(isPinned(a)));
}

/** An SSH connection for commands and tunnels. Close it when done. */
export class SshConnection {
  /** Set once the connection has closed. ssh2's own errors name neither the machine nor the cause. */
  private lost: Error | undefined;
  /** The open tunnels, unless the connection is being closed on purpose. */
  private readonly tunnels = new Set<Duplex>();

  private constructor(
    private readonly client: Client,
    readonly target: SshTarget,
  ) {
    let cause = "the server closed the connection";
    client.on("error", ({ level, message }) => {
      cause = level === "client-timeout" ? `it timed out. ${slowMachineAdvice}` : message;
    });
    const onLoss = () => {
      if (this.lost) return;
      this.lost = Object.assign(new Error(`SSH to ${target.hostname} was lost: ${cause}`), { code: "ECONNRESET" });
      for (const tunnel of this.tunnels) tunnel.emit("error", this.lost);
    };
    // ssh2 fails its pending requests after these events.
    client.once("end", onLoss).once("close", onLoss);
  }

  get isClosed(): boolean {
    return this.lost !== undefined;
  }

  /**
   * Connects, through the bastion if there is one.
   * @param timeoutMs for the login. The default follows `drover:readyTimeoutSeconds`.
   * @throws Error that names the machine and the cause
   */
  static async connect(target: SshTarget, timeoutMs = machineTimeout(loginTimeoutMs)): Promise<SshConnection> {
    if (!target.bastion) return SshConnection.over(target, timeoutMs);
    const jump = await SshConnection.connect(target.bastion, timeoutMs);
    try {
      const stream = await jump.dial(target.address, target.port ?? 22, Math.min(timeoutMs, tcpTimeoutMs));
      const connection = await SshConnection.over(target, timeoutMs, stream);
      connection.onClose(() => jump.close());
      return connection;
    } catch (error) {
      jump.close();
      throw error;
    }
  }

  /** Connects over the given stream, or over a new socket. */
  private static over(target: SshTarget, timeoutMs: number, stream?: Duplex): Promise<SshConnection> {
    const client = new Client();
    const where = `${target.user}@${target.address}:${target.port ?? 22} (${target.hostname})`;
    let isKeyRejected = false;
    const config: ConnectConfig = {
      sock: stream,
      host: target.address,
      port: target.port ?? 22,
      username: target.user,
      privateKey: target.privateKey,
      readyTimeout: timeoutMs,
      keepaliveInterval: keepaliveIntervalMs,
      keepaliveCountMax: machineTimeout(missedKeepalives),
      algorithms: { serverHostKey: pinnedFirst(target) },
      hostVerifier: (key: Buffer) => {
        const accepted = acceptHostKey(target.knownHostsFile, target.hostKeyAlias, key);
        isKeyRejected = !accepted;
        return accepted;
      },
    };
    const login = new Promise<SshConnection>((resolve, reject) => {
      const unreachable = setTimeout(() => {
        reject(new Error(`SSH to ${where} failed: the connection timed out after ${tcpTimeoutMs / 1000} s`));
        client.destroy();
      }, tcpTimeoutMs);
      for (const event of ["connect", "close"]) client.once(event as "close", () => clearTimeout(unreachable));
      client.on("ready", () => resolve(new SshConnection(client, target)));
      client.on("error", (error) => {
        const reason = isKeyRejected
          ? `its host key is not the one in ${target.knownHostsFile}; if the machine was replaced manually, remove the line for ${target.hostKeyAlias}`
          : error.message;
        reject(new Error(`SSH to ${where} failed: ${reason}`));
      });
      // When the server closes during login, ssh2 emits no error and cancels its timeout.
      client.on("close", () => reject(new Error(`SSH to ${where} failed: the server closed the connection`)));
      // Without this, each small packet waits 40 ms for the delayed ACK of the previous one.
      client.connect(config).setNoDelay(true);
    });
    return responseFrom(target.hostname, login);
  }

  /** Calls the listener when the connection closes for any reason. */
  onClose(listener: () => void): void {
    this.client.on("close", listener);
  }

  /**
   * Opens a TCP connection from the machine to an address that it can reach.
   * @param timeoutMs without it, the machine would try for minutes to reach a dead address
   */
  dial(address: string, port: number, timeoutMs = tcpTimeoutMs): Promise<Duplex> {
    const what = `connection from ${this.target.hostname} to ${address}:${port}`;
    const tunnel = new Promise<Duplex>((resolve, reject) => {
      if (this.lost) return reject(this.lost);
      let hasTimedOut = false;
      this.client.forwardOut("127.0.0.1", 0, address, port, (error, stream) => {
        if (error) return reject(this.lost ?? new Error(`${what} was refused`, { cause: error }));
        if (hasTimedOut) return void stream.destroy();
        this.tunnels.add(stream);
        // A caller that does not listen for errors still sees the tunnel end.
        resolve(stream.on("error", () => {}).once("close", () => this.tunnels.delete(stream)));
      });
      setTimeout(() => {
        hasTimedOut = true;
        reject(new Error(`${what} timed out after ${timeoutMs / 1000} s`));
      }, timeoutMs).unref();
    });
    return responseFrom(`${address}:${port}`, tunnel);
  }

  /**
   * Creates a Unix socket on the machine, whose connections arrive here. Only the SSH user and root can use it.
   * @returns false if the server does not allow that
   */
  listen(socketPath: string, onConnection: (stream: Duplex) => void): Promise<boolean> {
    return new Promise((resolve, reject) => {
      if (this.lost) return reject(this.lost);
      this.client.on("unix connection", (info, accept) => {
        if (info.socketPath === socketPath) onConnection(accept().on("error", () => {}));
      });
      this.client.openssh_forwardInStreamLocal(socketPath, (error) =>
        this.lost ? reject(this.lost) : resolve(!error),
      );
    });
  }

  /**
   * Runs a command and returns its stdout, or streams it to `output`.
   * @throws Error on a non-zero exit code or a timeout
   */
  exec(
    command: string,
    timeoutMs: number,
    input?: NodeJS.ReadableStream,
    output?: NodeJS.WritableStream,
  ): Promise<string> {
    return new Promise((resolve, reject) => {
      if (this.lost) return reject(this.lost);
      const failed = (reason: string) => reject(new Error(`\`${command}\` on ${this.target.hostname} ${reason}`));
      let channel: ClientChannel | undefined;
      let hasTimedOut = false;
      // It includes the wait for the session, which an overloaded machine may never open.
      const timer = setTimeout(() => {
        hasTimedOut = true;
        channel?.close();
        failed(`timed out after ${timeoutMs / 1000} s`);
      }, timeoutMs).unref();
      this.client.exec(command, (error, stream) => {
        if (error) {
          clearTimeout(timer);
          return this.lost ? reject(this.lost) : failed(`cannot start: ${error.message}`);
        }
        if (hasTimedOut) return stream.close();
        channel = stream;
        let out = "";
        let err = "";
        if (output) stream.pipe(output);
        else {
          stream.on("data", (chunk: Buffer) => {
            out += chunk;
          });
        }
        stream.stderr.on("data", (chunk: Buffer) => {
          err += chunk;
        });
        stream.on("close", (code: number | null) => {
          clearTimeout(timer);
          if (code === 0) resolve(out);
          else if (this.lost && typeof code !== "number") reject(this.lost);
          else failed(`exited with code ${code}: ${err.trim()}`);
        });
        if (input) input.pipe(stream);
      });
    });
  }

  close(): void {
    this.tunnels.clear();
    this.client.end();
  }
}

/** Connects to a machine for as long as `work` takes. @param timeoutMs for connecting */
export async function withSsh<T>(
  machine: SshTarget,
  work: (connection: SshConnection) => Promise<T>,
  timeoutMs?: number,
): Promise<T> {
  const connection = await SshConnection.connect(machine, timeoutMs);
  return work(connection).finally(() => connection.close());
}

/** Runs one command on a connection of its own. See {@link SshConnection.exec}. */
export function execOn(machine: SshTarget, ...args: Parameters<SshConnection["exec"]>): Promise<string> {
  return withSsh(machine, async (connection) => connection.exec(...args));
}
