import type { MultiOperation, ZookeeperClient } from "./client";
import { isZookeeperError } from "./errors";

const attempts = 3;

/** Writes nodes and retries after a brief connection loss. Writes to one path are serialized and idempotent. */
export class NodeWriter {
  private readonly last = new Map<string, Promise<unknown>>();

  constructor(private readonly client: ZookeeperClient) {}

  /** Creates the node unless it exists. */
  create(path: string, data: Buffer): Promise<void> {
    return this.inOrder(path, async () => {
      await this.client.create(path, data).catch(ignore("NODE_EXISTS"));
    });
  }

  /** Creates the node or replaces its data. */
  put(path: string, data: Buffer): Promise<void> {
    return this.inOrder(path, async () => {
      try {
        await this.client.set(path, data);
      } catch (error) {
        if (!isZookeeperError(error, "NO_NODE")) throw error;
        await this.client.create(path, data).catch(ignore("NODE_EXISTS"));
      }
    });
  }

  remove(path: string): Promise<void> {
    return this.inOrder(path, () => this.client.remove(path).catch(ignore("NO_NODE")));
  }

  /**
   * Runs a transaction whose first operation creates a node.
   * @param isDone checks, before a retry, whether the transaction was applied and only its response was lost
   */
  multi(operations: MultiOperation[], isDone: () => Promise<boolean>): Promise<void> {
    let isRetry = false;
    return this.inOrder("multi", async () => {
      if (isRetry && (await isDone())) return;
      isRetry = true;
      await this.client.multi(operations);
    });
  }

  private async inOrder(path: string, write: () => Promise<void>): Promise<void> {
    const before = this.last.get(path) ?? Promise.resolve();
    const mine = before.catch(() => {}).then(() => withRetries(write));
    this.last.set(path, mine);
    try {
      await mine;
    } finally {
      if (this.last.get(path) === mine) this.last.delete(path);
    }
  }
}

async function withRetries(write: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write();
    } catch (error) {
      if (attempt === attempts || !isZookeeperError(error, "CONNECTION_LOSS", "OPERATION_TIMEOUT")) throw error;
    }
  }
}

function ignore(code: "NODE_EXISTS" | "NO_NODE"): (error: unknown) => void {
  return (error) => {
    if (!isZookeeperError(error, code)) throw error;
  };
}
