import { Resolver } from "node:dns/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { SshConnection } from "@drover/lib/ssh/connection";
import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { root } from "../../../cli/host/paths";
import type { Outputs } from "../../../cli/pulumi/state";
import { knownHosts } from "../../../components/machines/ssh-options";

interface CommandOptions {
  /** Default 30. */
  timeoutSeconds?: number;
  input?: NodeJS.ReadableStream;
}

/** Runs a command on a machine over SSH and returns its standard output. */
export async function onMachine(
  stack: string,
  outputs: Outputs,
  hostname: string,
  command: string,
  { timeoutSeconds = 30, input }: CommandOptions = {},
): Promise<string> {
  const machine = outputs.machines.find((candidate) => candidate.hostname === hostname);
  if (!machine) throw new Error(`${stack} has no machine ${hostname}`);
  const connection = await SshConnection.connect({
    hostname,
    address: machine.address,
    user: outputs.ssh.user,
    privateKey: outputs.ssh.privateKey,
    hostKeyAlias: hostKeyAlias(hostname, machine.instance),
    stack,
    knownHostsFile: join(root, knownHosts(stack)),
  });
  try {
    return await connection.exec(command, timeoutSeconds * 1000, input);
  } finally {
    connection.close();
  }
}

/** Resolves a name with a machine's DNS server. */
export async function resolve(server: string, name: string): Promise<string[]> {
  const resolver = new Resolver({ timeout: 2_000, tries: 1 });
  resolver.setServers([server]);
  return (await resolver.resolve4(name)).sort();
}

/** Sends a four-letter command to a ZooKeeper server. */
export function fourLetterWord(address: string, word: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address, port: 2181, timeout: 3_000 });
    let got = "";
    socket.setEncoding("utf8");
    socket.on("connect", () => socket.write(word));
    socket.on("data", (chunk: string) => {
      got += chunk;
    });
    socket.on("end", () => resolve(got));
    socket.on("timeout", () => socket.destroy(new Error(`no answer from ${address}:2181`)));
    socket.on("error", reject);
  });
}
