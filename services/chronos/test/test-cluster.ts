import { TestMesos } from "@drover/lib/test/mesos";
import { serviceProgram } from "@drover/lib/test/service-program";
import { ChronosProcess } from "./chronos-process";

const name = "chronos";

/** Test jobs with an image need this label, so that their containers are cleaned up. */
export const containerLabel = { key: "label", value: `drover.test=${name}` };

/** A Mesos cluster with any number of Chronos processes. */
export class TestCluster {
  private constructor(
    readonly mesos: TestMesos,
    private readonly bundle: string,
  ) {}

  static async start(): Promise<TestCluster> {
    const mesos = await TestMesos.start(name);
    return new TestCluster(mesos, await serviceProgram("chronos"));
  }

  /** @param path the ZooKeeper path; instances with the same path share state and elect a leader */
  async chronos(path: string, flags: Record<string, string> = {}): Promise<ChronosProcess> {
    const chronos = await ChronosProcess.start(this.bundle, {
      master: this.mesos.zk,
      zk_hosts: this.mesos.zookeeper.server,
      zk_path: path,
      // Long enough that a loaded host does not expire the session.
      zk_timeout: "20000",
      mesos_framework_name: path.slice(1),
      failover_timeout: "30",
      min_revive_offers_interval: "200",
      decline_offer_duration: "500",
      failure_retry: "500",
      ...flags,
    });
    this.mesos.add(chronos.process);
    return chronos;
  }
}
