import type { AcmeAccount } from "@drover/lib/ingress-certificates";
import { seal, unseal } from "@drover/lib/sealed-secret";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { parseZookeeperUrl } from "@drover/lib/zookeeper/url";
import type { HostCertificate } from "./host-certificate";

/** The ordered certificates, by host name. */
export type HostCertificates = Map<string, HostCertificate>;

/** Certificates in ZooKeeper, where all front proxies find them: a node for each host name, its key sealed. */
export class SharedCertificates {
  private constructor(
    private readonly client: ZookeeperClient,
    private readonly path: string,
    private readonly key: string,
    private readonly otherKey: string | undefined,
  ) {}

  /** Opens them for as long as `work` takes. */
  static async open(
    { zookeeper, key, otherKey }: AcmeAccount,
    work: (shared: SharedCertificates) => Promise<void>,
  ): Promise<void> {
    const { path, ...server } = parseZookeeperUrl(zookeeper);
    const client = await ZookeeperClient.connect(server);
    try {
      await client.mkdirp(`${path}/hosts`);
      await work(new SharedCertificates(client, path, key, otherKey));
    } finally {
      await client.close();
    }
  }

  /** Those that another cluster's key has sealed are left out. */
  async read(): Promise<HostCertificates> {
    return this.sealedWith(this.otherKey ? [this.key, this.otherKey] : [this.key]);
  }

  /** Seals with this account's key what the other one has sealed, so that it is still there when that has gone. */
  async inherit(): Promise<void> {
    if (!this.otherKey) return;
    for (const [host, certificate] of await this.sealedWith([this.otherKey])) {
      await this.write(host, { ...certificate, isInherited: true });
    }
  }

  private async sealedWith(keys: readonly string[]): Promise<HostCertificates> {
    const found: HostCertificates = new Map();
    for (const host of await this.client.children(`${this.path}/hosts`)) {
      const { data } = await this.client.get(this.node(host));
      const text = keys.map((key) => unseal(key, data.toString())).find(Boolean);
      if (text !== undefined) found.set(host, JSON.parse(text) as HostCertificate);
    }
    return found;
  }

  async write(host: string, certificate: HostCertificate): Promise<void> {
    await this.client.mkdirp(this.node(host));
    await this.client.set(this.node(host), Buffer.from(seal(this.key, JSON.stringify(certificate))));
  }

  remove(host: string): Promise<void> {
    return this.client.remove(this.node(host));
  }

  /** Makes this the only one that orders, until it closes or dies. Returns whether nobody else is. */
  async lock(): Promise<boolean> {
    try {
      await this.client.create(`${this.path}/orders`, undefined, { ephemeral: true });
      return true;
    } catch (error) {
      if (isZookeeperError(error, "NODE_EXISTS")) return false;
      throw error;
    }
  }

  private node(host: string): string {
    return `${this.path}/hosts/${host}`;
  }
}
