import { basename, dirname } from "node:path/posix";
import type { MultiOperation, ZookeeperClient } from "@drover/lib/zookeeper/client";

/** The ZooKeeper calls that the store makes, on a map. It has no sessions and checks no versions. */
export class MemoryZookeeper {
  readonly nodes = new Map<string, Buffer>();

  get client(): ZookeeperClient {
    return this as unknown as ZookeeperClient;
  }

  async mkdirp(path: string): Promise<void> {
    if (!this.nodes.has(path)) this.nodes.set(path, Buffer.alloc(0));
  }

  async get(path: string): Promise<{ data: Buffer; version: number }> {
    const data = this.nodes.get(path);
    if (data === undefined) throw new Error(`no node ${path}`);
    return { data, version: 0 };
  }

  async set(path: string, data: Buffer): Promise<number> {
    await this.multi([{ type: "set", path, data }]);
    return 0;
  }

  async children(path: string): Promise<string[]> {
    return [...this.nodes.keys()].filter((each) => dirname(each) === path).map((each) => basename(each));
  }

  async multi(operations: readonly MultiOperation[]): Promise<void> {
    for (const operation of operations) {
      const { type, path } = operation;
      if (this.nodes.has(path) === (type === "create")) throw new Error(`cannot ${type} ${path}`);
      if (type === "remove") this.nodes.delete(path);
      else if (type !== "check") this.nodes.set(path, operation.data ?? Buffer.alloc(0));
    }
  }
}
