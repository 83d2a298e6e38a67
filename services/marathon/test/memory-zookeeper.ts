import { posix } from "node:path";
import type { MultiOperation, NodeContent, ZookeeperClient } from "@drover/lib/zookeeper/client";
import { ZookeeperError } from "@drover/lib/zookeeper/errors";

/** A mock of the ZooKeeper operations that the store uses, for tests of scheduling logic. */
export class MemoryZookeeper {
  readonly nodes = new Map<string, NodeContent>([["/", nodeOf(Buffer.alloc(0))]]);

  get client(): ZookeeperClient {
    return this as unknown as ZookeeperClient;
  }

  async exists(path: string): Promise<boolean> {
    return this.nodes.has(path);
  }

  async get(path: string): Promise<NodeContent> {
    return this.find(path);
  }

  async children(path: string): Promise<string[]> {
    this.find(path);
    return this.childrenOf(path);
  }

  async mkdirp(path: string): Promise<void> {
    if (this.nodes.has(path)) return;
    await this.mkdirp(posix.dirname(path));
    this.nodes.set(path, nodeOf(Buffer.alloc(0)));
  }

  async create(path: string, data: Buffer): Promise<void> {
    this.apply({ type: "create", path, data });
  }

  async set(path: string, data: Buffer): Promise<void> {
    this.apply({ type: "set", path, data });
  }

  async remove(path: string): Promise<void> {
    this.apply({ type: "remove", path });
  }

  async multi(operations: MultiOperation[]): Promise<void> {
    for (const operation of operations) this.apply(operation);
  }

  private apply(operation: MultiOperation): void {
    const { type, path } = operation;
    this.find(type === "create" ? posix.dirname(path) : path);
    if (type === "create" && this.nodes.has(path)) throw new ZookeeperError("NODE_EXISTS", path, type);
    if (type === "remove" && this.childrenOf(path).length > 0) throw new ZookeeperError("NOT_EMPTY", path, type);
    if (type === "remove") this.nodes.delete(path);
    else if (type !== "check") this.nodes.set(path, nodeOf(operation.data ?? Buffer.alloc(0)));
  }

  private childrenOf(path: string): string[] {
    const prefix = `${path}/`;
    const below = [...this.nodes.keys()].filter((each) => each.startsWith(prefix));
    return below.map((each) => each.slice(prefix.length)).filter((name) => !name.includes("/"));
  }

  private find(path: string): NodeContent {
    const node = this.nodes.get(path);
    if (node === undefined) throw new ZookeeperError("NO_NODE", path, "get");
    return node;
  }
}

function nodeOf(data: Buffer): NodeContent {
  return { data, version: 0, ephemeral: false };
}
