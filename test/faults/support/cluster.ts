import { join } from "node:path";
import { exec } from "../../../cli/host/exec";
import { type Outputs, outputs, stackExists } from "../../../cli/pulumi/stack";
import { lookAtCluster } from "../../../cli/status/look";
import { npm, succeeded } from "../../cluster/support/cli";
import { docker } from "../../cluster/support/engine";
import { stack as testStack } from "../../cluster/support/environment";
import { FrontDoor } from "../../cluster/support/front-door";
import { fourLetterWord } from "../../cluster/support/machine";
import { ensure, until } from "../../cluster/support/until";

/** The environment whose cluster is hurt: three core machines and two slaves or more, in Docker. */
export const stack = process.env.DROVER_FAULTS_STACK ?? testStack;

/** Services of which one instance leads. */
export const led = ["mesos", "marathon", "chronos"] as const;
export type Led = (typeof led)[number];

const questions: Record<Led, { path: string; leader: (answer: Record<string, string>) => string | undefined }> = {
  mesos: { path: "/state-summary", leader: ({ hostname }) => hostname },
  marathon: { path: "/v2/leader", leader: ({ leader }) => leader },
  chronos: { path: "/v1/scheduler/leader", leader: ({ leader }) => leader },
};

/** More than `drover status` has: all machines, and their load, share the cores of this computer. */
const patienceMs = 10_000;

/** A cluster on this computer, with ways to hurt it. */
export class Cluster {
  private constructor(
    readonly outputs: Outputs,
    /** Another one when the password or the authority has changed. */
    public door: FrontDoor,
  ) {}

  static async running(): Promise<Cluster> {
    if (!(await stackExists(stack))) await succeeded(npm("up", [stack], { timeoutSeconds: 900 }));
    const values = await outputs(stack);
    return new Cluster(values, new FrontDoor(values));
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

  /** Runs a script on a machine as root, without its network. */
  on(hostname: string, script: string): Promise<string> {
    return docker("exec", container(hostname), "bash", "-ec", script);
  }

  /** Runs a script with tools that a machine has not, among its processes. */
  async beside(hostname: string, script: string): Promise<string> {
    const image = "drover-test/fault-tools";
    const limit = { limitMs: 300_000 };
    await exec("docker", ["build", "--network", "host", "--tag", image, join(__dirname, "tools")], limit);
    const among = [`--pid=container:${container(hostname)}`, "--cap-add=SYS_PTRACE", "--network=none"];
    return exec("docker", ["run", "--rm", ...among, image, "bash", "-c", script], limit);
  }

  /** What `drover status` finds wrong; empty when all is well. */
  async troubles(values = this.outputs): Promise<string> {
    const wrong = (await lookAtCluster(stack, values, patienceMs)).filter(({ ok }) => !ok);
    return wrong.map(({ what, text }) => `${what}: ${text}`).join("; ");
  }

  /** Waits until each master sends its clients to the same one. */
  async untilMastersAgree(): Promise<void> {
    const leaderAt = async (hostname: string) => {
      const url = `http://${this.address(hostname)}:5050/master/redirect`;
      return (await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(3_000) })).headers.get("location");
    };
    await until("all masters to name the same leader", 20, async () => {
      const named = await Promise.all(this.names("core").map(leaderAt));
      ensure(named[0] !== null && new Set(named).size === 1, named);
      return true;
    });
  }

  /** SIGKILL to everything on the machines at once, as when their power goes. */
  async powerOff(...hostnames: string[]): Promise<void> {
    await docker("kill", ...hostnames.map(container));
  }

  async powerOn(...hostnames: string[]): Promise<void> {
    await docker("start", ...hostnames.map(container));
  }

  /** The machine whose instance leads. @throws Error while none does */
  async leader(service: Led): Promise<string> {
    const { path, leader } = questions[service];
    const { status, body } = await this.door.request(service, path, { password: true, timeoutSeconds: 3 });
    const address = status === 200 ? leader(JSON.parse(body)) : undefined;
    if (!address) throw new Error(`${service} has no leader: ${status} ${body.slice(0, 200)}`);
    return this.hostnameOf(address.replace(/:\d+$/, ""));
  }

  async zooKeeperLeader(): Promise<string> {
    for (const hostname of this.names("core")) {
      const answer = await fourLetterWord(this.address(hostname), "srvr").catch(() => "");
      if (/^Mode: leader/m.test(answer)) return hostname;
    }
    throw new Error("no member of ZooKeeper leads");
  }
}

const container = (hostname: string) => `drover-${stack}-${hostname}`;
