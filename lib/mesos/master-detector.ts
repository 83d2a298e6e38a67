import { ZookeeperClient } from "../zookeeper/client";
import { isZookeeperError } from "../zookeeper/errors";
import { Group } from "../zookeeper/group";
import { parseZookeeperUrl, type ZookeeperUrl } from "../zookeeper/url";
import type { MasterInfo } from "./types";

/** The prefix of the masters' znodes since Mesos 0.24. Each holds a MasterInfo as JSON. */
export const MASTER_LABEL = "json.info_";

export interface LeadingMaster {
  /** Undefined when the master was given by address. */
  id?: string;
  address: { hostname: string; ip: string; port: number };
  /** `master@ip:port` */
  pid: string;
}

export interface MasterDetector {
  /** Calls back with the leader as soon as it is known and whenever it changes; undefined when there is none. */
  watch(listener: (leader: LeadingMaster | undefined) => void): () => void;
  close(): Promise<void>;
}

/**
 * Creates a detector from a `--master` value: `zk://…/path`, a `file:///path` that contains it, `host:port` or
 * `http://host:port`.
 * @throws Error for any other format
 */
export function createMasterDetector(master: string, sessionTimeoutMs = 10_000): MasterDetector {
  if (master.startsWith("zk://") || master.startsWith("file://")) {
    return new ZookeeperDetector(parseZookeeperUrl(master), sessionTimeoutMs);
  }
  return fixedMaster(master);
}

/** Parses a master's znode. Falls back to the legacy `ip` and `port` fields. @throws Error if it has no address */
export function parseMasterInfo(data: Buffer): LeadingMaster {
  const info = JSON.parse(data.toString("utf8")) as Omit<MasterInfo, "address"> & Partial<Pick<MasterInfo, "address">>;
  const { hostname, ip, port } = info.address ?? { ip: dotted(info.ip), port: info.port };
  return { id: info.id, address: { hostname: hostname ?? info.hostname, ip, port }, pid: info.pid };
}

/** Formats an IPv4 address that is in network byte order but was read as little-endian. */
function dotted(ip: number | undefined): string {
  if (ip === undefined) throw new Error("the master's znode has no address");
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(ip);
  return [...bytes].join(".");
}

/** The master in a znode; undefined if the znode is missing or has no usable address. */
export function leaderIn(node: Buffer | undefined): LeadingMaster | undefined {
  try {
    return node && parseMasterInfo(node);
  } catch {
    return undefined;
  }
}

/** Watches the masters' group. Reconnects when the session expires, and keeps the last known leader meanwhile. */
class ZookeeperDetector implements MasterDetector {
  private readonly listeners = new Set<(leader: LeadingMaster | undefined) => void>();
  private leader: LeadingMaster | undefined;
  private isKnown = false;
  private closed = false;
  private client: ZookeeperClient | undefined;
  private retry: NodeJS.Timeout | undefined;

  constructor(
    private readonly url: ZookeeperUrl,
    private readonly sessionTimeoutMs: number,
  ) {
    void this.open();
  }

  watch(listener: (leader: LeadingMaster | undefined) => void): () => void {
    this.listeners.add(listener);
    const timer = setImmediate(() => {
      if (this.isKnown) {
        listener(this.leader);
      }
    });
    return () => {
      clearImmediate(timer);
      this.listeners.delete(listener);
    };
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.retry);
    this.listeners.clear();
    await this.client?.close();
  }

  private async open(): Promise<void> {
    try {
      const { servers, credentials } = this.url;
      const client = await ZookeeperClient.connect({ servers, credentials, sessionTimeoutMs: this.sessionTimeoutMs });
      if (this.closed) {
        await client.close();
        return;
      }
      this.client = client;
      client.onState((state) => {
        if (state === "expired" && !this.closed) {
          void this.open();
        }
      });
      new Group(client, this.url.path, MASTER_LABEL).watchLeader((node) => this.onLeader(node?.data));
    } catch (error) {
      if (!isZookeeperError(error)) {
        throw error;
      }
      if (!this.closed) {
        this.retry = setTimeout(() => void this.open(), 1000);
      }
    }
  }

  private onLeader(data: Buffer | undefined): void {
    const leader = leaderIn(data);
    if (this.closed || (this.isKnown && leader?.id === this.leader?.id && leader?.pid === this.leader?.pid)) {
      return;
    }
    this.isKnown = true;
    this.leader = leader;
    for (const listener of [...this.listeners]) {
      listener(leader);
    }
  }
}

/**
 * A detector for a master given as `host:port` or `http://host:port`. A standby master redirects to the leader.
 * @throws Error for any other format
 */
export function fixedMaster(text: string): MasterDetector {
  const leader = parseAddress(text);
  return {
    watch(listener) {
      const timer = setImmediate(() => listener(leader));
      return () => clearImmediate(timer);
    },
    close: async () => {},
  };
}

function parseAddress(text: string): LeadingMaster {
  const match = /^(?:https?:\/\/)?(?:master@)?([A-Za-z0-9._-]+):(\d{1,5})\/?$/.exec(text);
  const port = Number(match?.[2]);
  if (match?.[1] === undefined || !(port >= 1 && port <= 65535)) {
    throw new Error("the master must be zk://host:port,host:port/path, file:///path, host:port or http://host:port");
  }
  return { address: { hostname: match[1], ip: match[1], port }, pid: `master@${match[1]}:${port}` };
}
