import { join } from "node:path";
import { exec } from "../../../cli/host/exec";
import { outputs, stackExists } from "../../../cli/pulumi/stack";
import type { Outputs } from "../../../cli/pulumi/state";
import { checkCluster } from "../../../cli/status/check-cluster";
import { npm, succeeded } from "../../cluster/support/cli";
import { docker } from "../../cluster/support/engine";
import { stack as testStack } from "../../cluster/support/environment";
import { fourLetterWord } from "../../cluster/support/machine";
import { PublicEndpoint } from "../../cluster/support/public-endpoint";
import { ensure, until } from "../../cluster/support/until";

/** The environment to inject faults into: three core machines and at least two slaves, on Docker. */
export const stack = process.env.DROVER_FAULTS_STACK ?? testStack;

/** Services that elect a leader. */
export const electedServices = ["mesos", "marathon", "chronos"] as const;
export type ElectedService = (typeof electedServices)[number];

const leaderEndpoints: Record<
  ElectedService,
  { path: string; leader: (response: Record<string, string>) => string | undefined }
> = {
  mesos: { path: "/state-summary", leader: ({ hostname }) => hostname },
  marathon: { path: "/v2/leader", leader: ({ leader }) => leader },
  chronos: { path: "/v1/scheduler/leader", leader: ({ leader }) => leader },
};

/** Longer than in `drover status`, because all machines and their load share the host's cores. */
const statusTimeoutMs = 10_000;

/** A local cluster, with methods that inject faults. */
export class FaultCluster {
  private constructor(
    readonly outputs: Outputs,
    /** Replaced when the password or the CA changes. */
    public frontDoor: PublicEndpoint,
  ) {}

  static async running(): Promise<FaultCluster> {
    if (!(await stackExists(stack))) await succeeded(npm("up", [stack], { timeoutSeconds: 900 }));
    const values = await outputs(stack);
    return new FaultCluster(values, new PublicEndpoint(values));
  }

  names(role: "core" | "slave"): string[] {
    return this.outputs.machines.filter((machine) => machine.role === role).map(({ hostname }) => hostname);
  }

  address(hostname: string): string {
    const found = this.outputs.machines.find((machine) => machine.hostname === hostname);
    if (!found) throw new Error(`there is no machine ${hostname}`);
    return found.address;
  }

  hostnameOf(address: string): string {
    return this.outputs.machines.find((machine) => machine.address === address)?.hostname ?? address;
  }

  /** Runs a script on a machine as root, through `docker exec` instead of its network. */
  on(hostname: string, script: string): Promise<string> {
    return docker("exec", container(hostname), "bash", "-ec", script);
  }

  /** Runs a script in a machine's PID namespace, with tools that the machine lacks. */
  async withTools(hostname: string, script: string): Promise<string> {
    const image = "drover-test/fault-tools";
    const limit = { timeoutMs: 300_000 };
    await exec("docker", ["build", "--network", "host", "--tag", image, join(__dirname, "tools")], limit);
    const namespaces = [`--pid=container:${container(hostname)}`, "--cap-add=SYS_PTRACE", "--network=none"];
    return exec("docker", ["run", "--rm", ...namespaces, image, "bash", "-c", script], limit);
  }

  /** The problems that `drover status` reports; empty when the cluster is healthy. */
  async problems(values = this.outputs): Promise<string> {
    const failed = (await checkCluster(stack, values, statusTimeoutMs)).filter(({ ok }) => !ok);
    return failed.map(({ what, text }) => `${what}: ${text}`).join("; ");
  }

  /** Waits until all masters redirect to the same leader. */
  async waitUntilMastersAgree(): Promise<void> {
    const leaderAt = async (hostname: string) => {
      const url = `http://${this.address(hostname)}:5050/master/redirect`;
      return (await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(3_000) })).headers.get("location");
    };
    await until("all masters to name the same leader", 60, async () => {
      const leaders = await Promise.all(this.names("core").map(leaderAt));
      ensure(leaders[0] !== null && new Set(leaders).size === 1, leaders);
      return true;
    });
  }

  /** Simulates a power cut by sending SIGKILL to all of the machines' processes. */
  async powerOff(...hostnames: string[]): Promise<void> {
    await docker("kill", ...hostnames.map(container));
  }

  async powerOn(...hostnames: string[]): Promise<void> {
    await docker("start", ...hostnames.map(container));
  }

  /** The machine of a service's leader. @throws Error while there is none */
  async leader(service: ElectedService): Promise<string> {
    const { path, leader } = leaderEndpoints[service];
    const { status, body } = await this.frontDoor.request(service, path, { password: true, timeoutSeconds: 3 });
    const address = status === 200 ? leader(JSON.parse(body)) : undefined;
    if (!address) throw new Error(`${service} has no leader: ${status} ${body.slice(0, 200)}`);
    return this.hostnameOf(address.replace(/:\d+$/, ""));
  }

  async zooKeeperLeader(): Promise<string> {
    for (const hostname of this.names("core")) {
      const response = await fourLetterWord(this.address(hostname), "srvr").catch(() => "");
      if (/^Mode: leader/m.test(response)) return hostname;
    }
    throw new Error("ZooKeeper has no leader");
  }
}

const container = (hostname: string) => `drover-${stack}-${hostname}`;
