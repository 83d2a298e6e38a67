import { zooKeeperPort } from "@drover/lib/ports";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import { shellCommand, shellWord } from "../../operations/ssh/shell";
import { machineLog } from "../logs/machine-log";
import type { Diagnostics } from "./diagnostics";

/** Lines that are taken of each log. */
const lines = 2_000;

/** Limits in milliseconds: of a connection, and of one command. */
const connectLimitMs = 10_000;
const commandLimitMs = 10_000;

/** One script of several commands, each with its output below it. One that fails does not keep the others away. */
function transcript(commands: readonly string[]): string {
  return [...commands.map((command) => `echo ${shellWord(`\n$ ${command}`)}\n${command} 2>&1`), "true"].join("\n");
}

const general = ["uptime", "free --mega", "df --human-readable", "systemctl --failed --no-pager", "docker ps --all"];

/** HAProxy's own view of its servers, by the socket that it shares with the edge. */
const proxyState = `sudo python3 -c ${shellWord(
  'import socket; s = socket.socket(socket.AF_UNIX); s.connect("/run/drover-haproxy/stats.sock"); s.sendall(b"show info; show stat\\n"); print(s.makefile().read())',
)}`;

const journalOf = (unit: string) =>
  shellCommand(["sudo", "journalctl", "--no-pager", `--lines=${lines}`, `--unit=${unit}`]);

/** What a slave's units write; what its tasks write is not asked for. */
const slaveUnits = ["mesos-agent", "volumes", "edge", "haproxy"];

/** What every machine is asked, by the file that its answer goes to. */
const common = {
  "machine.txt": transcript(general),
  "proxy.txt": proxyState,
  "journal.log": machineLog({ lines, follow: false }),
};

const slaveCommands = Object.fromEntries(slaveUnits.map((unit) => [`${unit}.log`, journalOf(unit)]));

/** @param containers names of those on the machine: only services of the cluster run there */
function coreCommands(address: string, containers: readonly string[]): Record<string, string> {
  const zooKeeper = `exec 3<>/dev/tcp/${address}/${zooKeeperPort}; echo mntr >&3; cat <&3`;
  const gluster = ["peer status", "volume info", "volume status"].map((words) => `sudo gluster --mode=script ${words}`);
  const log = (name: string) => `${shellCommand(["docker", "logs", `--tail=${lines}`, name])} 2>&1`;
  return {
    "zookeeper.txt": shellCommand(["bash", "-c", zooKeeper]),
    "gluster.txt": transcript(gluster),
    ...Object.fromEntries(containers.map((name) => [`${name}.log`, log(name)])),
  };
}

/**
 * Asks a machine for its state and its logs, one thing after the other: its SSH server allows only some at once.
 * @param until when it has to end, in milliseconds since 1970
 */
export async function collectFromMachine(
  role: string,
  target: SshTarget,
  notes: Diagnostics,
  until: number,
): Promise<void> {
  const { hostname, address } = target;
  try {
    const connection = await SshConnection.connect(target, connectLimitMs);
    const take = async (commands: Readonly<Record<string, string>>) => {
      for (const [file, command] of Object.entries(commands)) {
        const limitMs = Math.max(1, Math.min(commandLimitMs, until - Date.now()));
        await notes.collect(`${hostname}/${file}`, limitMs, () => connection.exec(command, limitMs));
      }
    };
    try {
      await take(common);
      if (role === "slave") await take(slaveCommands);
      else {
        const list = await connection.exec("docker ps --all --format '{{.Names}}'", commandLimitMs);
        await take(coreCommands(address, list.split("\n").filter(Boolean)));
      }
    } finally {
      connection.close();
    }
  } catch (error) {
    notes.addMissing(hostname, error as Error);
  }
}
