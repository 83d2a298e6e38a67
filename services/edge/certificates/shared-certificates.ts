import type { AcmeAccount } from "@drover/lib/ingress-certificates";
import { seal, unseal } from "@drover/lib/sealed-secret";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { claimFormat, type DataFormat } from "@drover/lib/zookeeper/format-version";
import { parseZookeeperUrl } from "@drover/lib/zookeeper/url";
import type { HostCertificate } from "./host-certificate";

const format: DataFormat = { service: "the route controller", version: 1 };

/** The ordered certificates, by host name. */
export type HostCertificates = Map<string, HostCertificate>;

/**
 * Certificates shared by all ingress proxies through ZooKeeper: one encrypted node per host name.
 * If they have a newer format version, a controller keeps its installed certificates and orders none.
 */
export class SharedCertificates {
  private constructor(
    private readonly client: ZookeeperClient,
    private readonly path: string,
    private readonly key: string,
    private readonly otherKey: string | undefined,
  ) {}

  /** Connects for the duration of `work`. */
  static async open(
    { zookeeper, key, otherKey }: AcmeAccount,
    work: (shared: SharedCertificates) => Promise<void>,
  ): Promise<void> {
    const { path, ...server } = parseZookeeperUrl(zookeeper);
    const client = await ZookeeperClient.connect(server);
    try {
      await claimFormat(client, path, format);
      await client.mkdirp(`${path}/hosts`);
      await work(new SharedCertificates(client, path, key, otherKey));
    } finally {
      await client.close();
    }
  }

  /** Skips certificates that are encrypted with an unknown key. */
  async read(): Promise<HostCertificates> {
    return this.sealedWith(this.otherKey ? [this.key, this.otherKey] : [this.key]);
  }

  /** Re-encrypts the other account's certificates with this account's key, so that they survive the rotation. */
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

  /** Takes the ordering lock until the session ends. Returns false if another edge holds it. */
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
