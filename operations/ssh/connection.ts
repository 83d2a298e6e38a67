import type { Duplex } from "node:stream";
import { Client, type ConnectConfig, type ServerHostKeyAlgorithm } from "ssh2";
import { acceptHostKey, pinnedKeys } from "./known-hosts";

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
  /** Under which name the host key is kept. */
  hostKeyAlias: string;
  /** File of host keys, absolute or below the working directory. */
  knownHostsFile: string;
  /** The machine that the connection jumps through, where there is no direct way. */
  bastion?: SshTarget;
}

/** Limit of a connection attempt in milliseconds, where nobody gives another. */
const connectLimitMs = 10_000;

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

/** One SSH connection; carries commands and tunnels. Close it when done. */
export class SshConnection {
  private hasClosed = false;

  private constructor(
    private readonly client: Client,
    readonly target: SshTarget,
  ) {
    client.once("close", () => {
      this.hasClosed = true;
    });
  }

  /** True once it has ended, for whatever reason: nothing can be done over it any more. */
  get isClosed(): boolean {
    return this.hasClosed;
  }

  /** Connects, through the bastion where there is one. Throws an error that names the machine and what went wrong. */
  static async connect(target: SshTarget, limitMs = connectLimitMs): Promise<SshConnection> {
    if (!target.bastion) return SshConnection.over(target, limitMs);
    const jump = await SshConnection.connect(target.bastion, limitMs);
    try {
      const stream = await jump.dial(target.address, target.port ?? 22, limitMs);
      const connection = await SshConnection.over(target, limitMs, stream);
      connection.onClose(() => jump.close());
      return connection;
    } catch (error) {
      jump.close();
      throw error;
    }
  }

  /** Connects over a stream, or over a socket of its own. */
  private static over(target: SshTarget, limitMs: number, stream?: Duplex): Promise<SshConnection> {
    const client = new Client();
    const where = `${target.user}@${target.address}:${target.port ?? 22} (${target.hostname})`;
    let refused = false;
    const config: ConnectConfig = {
      sock: stream,
      host: target.address,
      port: target.port ?? 22,
      username: target.user,
      privateKey: target.privateKey,
      readyTimeout: limitMs,
      keepaliveInterval: 5_000,
      algorithms: { serverHostKey: pinnedFirst(target) },
      hostVerifier: (key: Buffer) => {
        const accepted = acceptHostKey(target.knownHostsFile, target.hostKeyAlias, key);
        refused = !accepted;
        return accepted;
      },
    };
    return new Promise((resolve, reject) => {
      client.on("ready", () => resolve(new SshConnection(client, target)));
      client.on("error", (error) => {
        const why = refused
          ? `its host key is not the one in ${target.knownHostsFile}; if the machine was replaced by hand, remove the line of ${target.hostKeyAlias}`
          : error.message;
        reject(new Error(`SSH to ${where} failed: ${why}`));
      });
      // A server that stops in the middle of a login causes no error, and ssh2 forgets its limit.
      client.on("close", () => reject(new Error(`SSH to ${where} failed: it has closed the connection`)));
      // Or each small packet waits for the acknowledgement of the one before, which is 40 ms late.
      client.connect(config).setNoDelay(true);
    });
  }

  /** Calls back when the connection has ended, for whatever reason. */
  onClose(listener: () => void): void {
    this.client.on("close", listener);
  }

  /**
   * Opens a TCP connection from the machine to an address that it can reach.
   * @param limitMs the machine itself would try for minutes to reach one that is gone
   */
  dial(address: string, port: number, limitMs = connectLimitMs): Promise<Duplex> {
    const { hostname } = this.target;
    return new Promise((resolve, reject) => {
      let isLate = false;
      this.client.forwardOut("127.0.0.1", 0, address, port, (error, stream) => {
        if (error) reject(new Error(`${address}:${port} refuses connections from ${hostname}`));
        else if (isLate) stream.destroy();
        else resolve(stream);
      });
      setTimeout(() => {
        isLate = true;
        reject(new Error(`${address}:${port} does not answer ${hostname} within ${limitMs / 1000} s`));
      }, limitMs).unref();
    });
  }

  /**
   * Runs a command and gives its standard output, or sends it to `output` as it comes. Throws when the command exits
   * non-zero or passes the limit.
   */
  exec(
    command: string,
    limitMs: number,
    input?: NodeJS.ReadableStream,
    output?: NodeJS.WritableStream,
  ): Promise<string> {
    return new Promise((resolve, reject) => {
      this.client.exec(command, (error, stream) => {
        if (error) return reject(error);
        const failed = (why: string) => reject(new Error(`\`${command}\` on ${this.target.hostname} ${why}`));
        const timer = setTimeout(() => {
          stream.close();
          failed(`did not end within ${limitMs / 1000} s`);
        }, limitMs);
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
          else failed(`ended with code ${code}: ${err.trim()}`);
        });
        if (input) input.pipe(stream);
      });
    });
  }

  close(): void {
    this.client.end();
  }
}
