import { Agent } from "node:http";
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import type { Address } from "./address";
import { SshConnection, sshArguments } from "./ssh-connection";

/** Each ssh connection needs a process on both ends; local sockets are cheap. */
const MAX_CONNECTIONS = { ssh: 4, unix: 32 };

const SSH_CONNECT_SECONDS = 15;

/** A keep-alive connection pool for one Docker engine. */
export function createAgent(address: Address, sshOpts: readonly string[]): Agent {
  const agent = new Agent({
    keepAlive: true,
    maxSockets: MAX_CONNECTIONS[address.kind],
    maxFreeSockets: MAX_CONNECTIONS[address.kind],
  });
  const open = (): Duplex =>
    address.kind === "unix"
      ? createConnection(address.path)
      : new SshConnection(sshArguments(address, sshOpts, SSH_CONNECT_SECONDS));
  return Object.assign(agent, { createConnection: open });
}
