import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { leaderOf, MesosMaster } from "./mesos-process";
import { mesosPrograms } from "./mesos-programs";
import { freePort } from "./port";

const COUNT = 3;
const QUORUM = 2;

/** Three local masters with a replicated registry, as in a cluster. Tolerates the loss of one. */
export class MesosMasters {
  private readonly directory = mkdtempSync(join(tmpdir(), "mesos-masters-"));
  private readonly members = new Map<number, MesosMaster>();

  private constructor(
    private readonly programs: string,
    private readonly flags: Record<string, string>,
  ) {}

  /** Starts the masters and waits for a leader. */
  static async start(zk: string, flags: Record<string, string> = {}): Promise<MesosMasters> {
    // Long enough for a loaded host: a master exits when it loses its session.
    const own = { MESOS_ZK: zk, MESOS_QUORUM: String(QUORUM), MESOS_ZK_SESSION_TIMEOUT: "5secs" };
    const masters = new MesosMasters(await mesosPrograms(), { ...own, ...flags });
    const ports = await Promise.all(Array.from({ length: COUNT }, freePort));
    try {
      await Promise.all(ports.map((port) => masters.startMember(port)));
      await masters.leader();
    } catch (error) {
      await masters.remove();
      throw error;
    }
    return masters;
  }

  get urls(): string[] {
    return [...this.members.values()].map(({ url }) => url);
  }

  leader(timeoutMs?: number): Promise<MesosMaster> {
    return leaderOf([...this.members.values()], timeoutMs);
  }

  /** The output of all masters, to print when a test fails. */
  logs(): string {
    return [...this.members.values()].map(({ output }) => output).join("");
  }

  async killLeader(): Promise<void> {
    await (await this.leader()).end("SIGKILL");
  }

  /** Restarts the killed masters on their old ports, as a supervisor would. */
  async restart(): Promise<void> {
    for (const [port, { hasEnded }] of this.members) if (hasEnded) await this.startMember(port);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.members.values()].map((master) => master.end("SIGKILL")));
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async startMember(port: number): Promise<void> {
    const flags = { MESOS_WORK_DIR: join(this.directory, String(port)), ...this.flags };
    this.members.set(port, await MesosMaster.start(this.programs, flags, port));
  }
}
