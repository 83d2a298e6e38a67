import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { stringify } from "yaml";
import { configFile, outputs } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { run, succeeded } from "../../cluster/support/cli";
import { fourLetterWord, onMachine } from "../../cluster/support/machine";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";

const stack = "selftest-year";

export const [core, slave] = ["ops100", "slave-000"];

/** The host's address in the cluster's network. */
export const gateway = "10.93.0.1";

const baseSettings = {
  cloud: "docker",
  internalAuth: "true",
  core: { [core]: { id: 1 } },
  slaves: "1",
  domain: `${stack}.drover.localhost`,
  network: { subnet: "10.93.0.0/24" },
  frontDoor: { httpPort: 8093, httpsPort: 8493 },
  slave: { cpus: 4, memoryMb: 4096 },
  readyTimeoutSeconds: "600",
  slaveTimeoutSeconds: "300",
};

const drover = (...args: string[]) =>
  succeeded(run("./drover", args, { timeoutSeconds: 1500, env: { DROVER_ENV: stack } }));

/** One core machine and one slave, with internal authentication. */
export class YearCluster {
  readonly endpoint: PublicEndpoint;

  private constructor(readonly outputs: Outputs) {
    this.endpoint = new PublicEndpoint(outputs);
  }

  /** Creates or updates the cluster. */
  static async up(settings: object = {}): Promise<YearCluster> {
    const file = configFile(stack);
    const salt = (existsSync(file) && /^encryptionsalt: .*\n/m.exec(readFileSync(file, "utf8"))?.[0]) || "";
    const keys = Object.entries({ ...baseSettings, ...settings }).map(([key, value]) => [`drover:${key}`, value]);
    writeFileSync(file, salt + stringify({ config: Object.fromEntries(keys) }));
    await drover("up", stack);
    return new YearCluster(await outputs(stack));
  }

  static async remove(): Promise<void> {
    if (process.env.DROVER_TEST_KEEP || !existsSync(configFile(stack))) return;
    await drover("down", stack, "--yes");
    rmSync(configFile(stack));
  }

  async on(hostname: string, command: string): Promise<string> {
    return (await onMachine(stack, this.outputs, hostname, command, { timeoutSeconds: 600 })).trim();
  }

  /** Starts what the timers start. */
  async cleanUp(): Promise<void> {
    const start = (hostname: string, unit: string) =>
      this.on(hostname, `sudo systemctl start ${unit} || { sudo journalctl -n 20 -u ${unit} >&2; false; }`);
    await Promise.all([
      start(core, "drover-clean-registry"),
      start(core, "drover-clean-up"),
      start(slave, "drover-clean-up"),
    ]);
  }

  /** Disk use in MB. A file can vanish while `du` runs, which makes it fail after it has printed the total. */
  async diskMb(hostname: string, paths: string): Promise<number> {
    return Number(await this.on(hostname, `sudo du -skxc ${paths} 2>/dev/null | tail -1 | cut -f1`)) / 1024;
  }

  async zooKeeperNodes(): Promise<number> {
    const metrics = await fourLetterWord(this.outputs.dnsServers[0] ?? "", "mntr");
    return Number(/zk_znode_count\s+(\d+)/.exec(metrics)?.[1]);
  }

  /** The anonymous memory of each container's processes and of the machine's daemons, in MB. Tasks are left out. */
  async memoryMb(hostname: string): Promise<Record<string, number>> {
    const script = `rss() { name=$1; shift; for pid; do cat /proc/$pid/status 2>/dev/null; done | awk -v name=$name '/^RssAnon/ { kb += $2 } END { if (kb) print name, kb }'; }
pids() { docker top $1 -o pid | tail -n +2; }
for name in $(docker ps --format '{{.Names}}' | grep -vE '^mesos-[0-9a-f]{8}-'); do rss $name $(pids $name); done
for id in $(docker ps --no-trunc --format '{{.ID}} {{.Command}}' | awk '/serve-registry/ { print $1 }'); do rss registry $(pids $id); done
for name in dockerd containerd mesos-agent rsyslogd glusterfsd glusterfs; do rss $name $(pgrep -x $name); done`;
    const rows = (await this.on(hostname, script)).split("\n").map((line) => line.split(" "));
    return Object.fromEntries(rows.map(([name, kb]) => [`${hostname} ${name}`, Number(kb) / 1024]));
  }
}
