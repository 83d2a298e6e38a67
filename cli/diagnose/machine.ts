import { zooKeeperPort } from "@drover/lib/ports";
import { type SshConnection, type SshTarget, withSsh } from "@drover/lib/ssh/connection";
import { shellCommand, shellWord } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { machineLog } from "../logs/machine-log";
import type { Diagnostics } from "./diagnostics";

/** The number of lines collected from each log. */
const lines = 2_000;

const commandTimeoutMs = 10_000;

/** A script that prints each command and its output, and continues after a failure. */
function transcript(commands: readonly string[]): string {
  return [...commands.map((command) => `echo ${shellWord(`\n$ ${command}`)}\n${command} 2>&1`), "true"].join("\n");
}

const general = ["uptime", "free --mega", "df --human-readable", "systemctl --failed --no-pager", "docker ps --all"];

/** HAProxy's statistics, read from the socket that it shares with the route controller. */
const proxyState = `sudo python3 -c ${shellWord(
  'import socket; s = socket.socket(socket.AF_UNIX); s.connect("/run/drover-haproxy/stats.sock"); s.sendall(b"show info; show stat\\n"); print(s.makefile().read())',
)}`;

const journalOf = (unit: string) =>
  shellCommand(["sudo", "journalctl", "--no-pager", `--lines=${lines}`, `--unit=${unit}`]);

/** Task logs are not collected. */
const slaveUnits = ["mesos-agent", "volumes", "edge", "haproxy"];

/** The commands for every machine, by output file. */
const common = {
  "machine.txt": transcript(general),
  "proxy.txt": proxyState,
  "journal.log": machineLog({ lines, follow: false }),
};

const slaveCommands = Object.fromEntries(slaveUnits.map((unit) => [`${unit}.log`, journalOf(unit)]));

/** @param containers the machine's containers; on a core machine they are all cluster services */
function coreCommands(address: string, containers: readonly string[]): Record<string, string> {
  const zooKeeper = `exec 3<>/dev/tcp/${address}/${zooKeeperPort}; echo mntr >&3; cat <&3`;
  const gluster = ["peer status", "volume info", "volume status"].map((words) => `sudo gluster --mode=script ${words}`);
  const log = (name: string) => `${shellCommand(["docker", "logs", `--tail=${lines}`, name])} 2>&1`;
  return {
    "zookeeper.txt": shellCommand(["bash", "-c", zooKeeper]),
    "gluster.txt": transcript(gluster),
    "glusterd.log": `sudo tail -n ${lines} /var/log/glusterfs/glusterd.log`,
    ...Object.fromEntries(containers.map((name) => [`${name}.log`, log(name)])),
  };
}

/**
 * Collects a machine's state and logs sequentially, because sshd limits concurrent sessions.
 * @param deadline in milliseconds since the epoch
 */
export async function collectFromMachine(
  role: string,
  target: SshTarget,
  diagnostics: Diagnostics,
  deadline: number,
): Promise<void> {
  const { hostname, address } = target;
  const collectAll = async (connection: SshConnection) => {
    const collect = async (commands: Readonly<Record<string, string>>) => {
      for (const [file, command] of Object.entries(commands)) {
        const timeoutMs = Math.max(1, Math.min(machineTimeout(commandTimeoutMs), deadline - Date.now()));
        await diagnostics.collect(`${hostname}/${file}`, timeoutMs, () => connection.exec(command, timeoutMs));
      }
    };
    await collect(common);
    if (role === "slave") return collect(slaveCommands);
    const list = await connection.exec("docker ps --all --format '{{.Names}}'", machineTimeout(commandTimeoutMs));
    await collect(coreCommands(address, list.split("\n").filter(Boolean)));
  };
  await withSsh(target, collectAll).catch((error: Error) => diagnostics.addMissing(hostname, error));
}
