import type { Dial } from "@drover/lib/http/tunnel";
import { SshConnection, type SshTarget } from "../ssh/connection";
import { credentialsAt, type Keyring, readKeyring } from "./keyring";

/** Shorter than a step of a rotation, which a command that follows a log may outlast. */
const keyringKeptMs = 30_000;

/**
 * A way into the cluster's network: tunnels through whichever core machine can be reached, so that nothing needs to be
 * exposed and one machine that is down does not hide the others.
 */
export class ClusterLink {
  private current: Promise<SshConnection> | undefined;
  private read: { keyring: Promise<Keyring | undefined>; until: number } | undefined;

  constructor(private readonly machines: readonly SshTarget[]) {}

  /** The one connection that tunnels run through; made when there is none. Throws the last machine's error. */
  private connection(): Promise<SshConnection> {
    this.current ??= this.connect().catch((error) => {
      this.current = undefined;
      throw error;
    });
    return this.current;
  }

  private async connect(): Promise<SshConnection> {
    let problem = new Error("there is no core machine to connect to");
    for (const machine of this.machines) {
      try {
        const connection = await SshConnection.connect(machine);
        connection.onClose(() => {
          this.current = undefined;
        });
        return connection;
      } catch (error) {
        problem = error as Error;
      }
    }
    throw problem;
  }

  /** Opens a TCP connection from inside the cluster. */
  readonly dial: Dial = Object.assign(
    async (address: string, port: number) => (await this.connection()).dial(address, port),
    {
      credentialsFor: async (port: number) => credentialsAt(port, await this.keyring()),
    },
  );

  /** The passwords that services ask for; undefined where they ask for none. */
  keyring(): Promise<Keyring | undefined> {
    if (this.read && Date.now() < this.read.until) return this.read.keyring;
    const keyring = this.connection().then(readKeyring);
    this.read = { keyring, until: Date.now() + keyringKeptMs };
    keyring.catch(() => {
      this.read = undefined;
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
