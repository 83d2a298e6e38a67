import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MesosAgent, MesosMaster } from "./mesos-process";
import { mesosPrograms } from "./mesos-programs";
import type { ServerProcess } from "./server-process";
import { waitFor } from "./wait";
import { startZookeeper, type TestZookeeper } from "./zookeeper";

/** A cluster for framework tests: a real ZooKeeper, a Mesos master and two agents, each in its own process. */
export class TestMesos {
  private readonly frameworks: ServerProcess[] = [];

  private constructor(
    private readonly programs: string,
    readonly zookeeper: TestZookeeper,
    private master: MesosMaster,
    readonly agents: MesosAgent[],
    /** A temporary directory for the tests. */
    readonly directory: string,
  ) {}

  /**
   * The agents are at 127.0.0.1 and 127.0.0.2, in the racks r1 and r2.
   * @param name the test suite
   */
  static async start(name: string): Promise<TestMesos> {
    const directory = mkdtempSync(join(tmpdir(), `${name}-test-`));
    const [zookeeper, programs] = await Promise.all([startZookeeper(name), mesosPrograms()]);
    const zk = `zk://${zookeeper.server}/mesos`;
    const agents = await Promise.all(
      [1, 2].map((number) =>
        MesosAgent.create(programs, {
          MESOS_MASTER: zk,
          MESOS_HOSTNAME: `127.0.0.${number}`,
          MESOS_ATTRIBUTES: `rack:r${number}`,
        }),
      ),
    );
    for (const agent of agents) agent.start();
    const master = await startMaster(programs, zk, directory);
    const mesos = new TestMesos(programs, zookeeper, master, agents, directory);
    await mesos.agentsAreActive();
    return mesos;
  }

  /** URL for `--master`. */
  get zk(): string {
    return `zk://${this.zookeeper.server}/mesos`;
  }

  get masterUrl(): string {
    return this.master.url;
  }

  /** Registers a framework process, to include its output in the logs and kill it on teardown. */
  add(instance: ServerProcess): void {
    this.frameworks.push(instance);
  }

  /** All tasks that the master knows, including terminal ones. */
  async tasks(): Promise<{ id: string; state: string }[]> {
    return (await this.master.json<{ tasks: { id: string; state: string }[] }>("/tasks")).tasks;
  }

  /** Kills the master, unless it already exited after losing ZooKeeper, and starts another on the same registry. */
  async replaceMaster(): Promise<void> {
    await this.master.end("SIGKILL");
    this.master = await startMaster(this.programs, this.zk, this.directory);
    await this.agentsAreActive();
  }

  async agentsAreActive(): Promise<void> {
    const count = async () => (await this.master.json<{ activated_slaves: number }>("/state")).activated_slaves;
    await waitFor("two agents", async () => (await count()) === this.agents.length, 30_000);
  }

  /** The output of all processes, to print when a test fails. */
  logs(): string {
    return [...this.frameworks, ...this.agents, this.master].map(({ output }) => output).join("");
  }

  async remove(): Promise<void> {
    await Promise.all([...this.frameworks, this.master].map((instance) => instance.end("SIGKILL")));
    await Promise.all([...this.agents, this.zookeeper].map((server) => server.remove()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function startMaster(programs: string, zk: string, directory: string): Promise<MesosMaster> {
  return MesosMaster.start(programs, {
    MESOS_ZK: zk,
    MESOS_WORK_DIR: join(directory, "master"),
    MESOS_AGENT_PING_TIMEOUT: "1secs",
    MESOS_MAX_AGENT_PING_TIMEOUTS: "2",
  });
}
