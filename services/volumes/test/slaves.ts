import { testNetwork } from "@drover/lib/test/image";
import { Link } from "@drover/lib/test/link";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { BlockStore, TestSlave } from "./test-slave";

/** Slaves with the driver, a shared block store, and a real ZooKeeper that each slave reaches through its own proxy. */
export class VolumeSlaves {
  readonly store = new BlockStore();
  readonly slaves: TestSlave[] = [];
  readonly links: Link[] = [];
  private zookeeper: TestZookeeper | undefined;

  /**
   * Starts everything, and cleans up on failure. Building the image takes minutes the first time.
   * @param graceSeconds how long an unreachable slave keeps its volumes
   */
  static async start(names: readonly string[], graceSeconds: number): Promise<VolumeSlaves> {
    const all = new VolumeSlaves();
    try {
      all.zookeeper = await startZookeeper("volumes");
      await all.store.create();
      const network = await testNetwork();
      for (const name of names) {
        const link = await Link.open(all.zookeeper.server, network.host);
        all.links.push(link);
        all.slaves.push(
          await TestSlave.start(all.store, { name, network: network.name, zookeeper: link.address, graceSeconds }),
        );
      }
      return all;
    } catch (error) {
      await all.remove();
      throw error;
    }
  }

  /** The first slave, for tests that need only one. */
  get first(): TestSlave {
    const [slave] = this.slaves;
    if (!slave) throw new Error("no slave was started");
    return slave;
  }

  async remove(): Promise<void> {
    for (const slave of this.slaves) await slave.remove();
    await this.store.remove();
    for (const link of this.links) await link.close();
    await this.zookeeper?.remove();
  }
}
