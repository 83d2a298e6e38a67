import { X509Certificate } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { AcmeAccount, IngressCertificates } from "@drover/lib/ingress-certificates";
import type { Logger } from "@drover/lib/log";
import { changeCertificates } from "../haproxy/certificate-changes";
import type { CertificateFiles } from "../haproxy/certificate-files";
import type { MasterSocket } from "../haproxy/master-socket";
import { AcmeError } from "./acme-session";
import { type HostCertificate, isDue, isLoadable, isOld, validityOf, withFailure } from "./host-certificate";
import { type HostCertificates, SharedCertificates } from "./shared-certificates";

const intervalMs = 30_000;

/** Longer names exceed the file name limit once `.pem` is appended. */
const maxHostLength = 250;

/** The file name prefix of configured certificates. Host names cannot contain underscores, so it never collides. */
const GIVEN = "given_";

/** A certificate's status in /health. */
export interface CertificateState {
  name: string;
  /** The expiry in ISO 8601; undefined until a certificate is issued. */
  ends?: string;
  problem?: string;
  /** When a failed order is retried, in ISO 8601. */
  retryAt?: string;
}

/** Manages an ingress proxy's certificates: the configured ones, and ACME ones that one edge orders for all. */
export class Certificates {
  private ordered: HostCertificates = new Map();

  /** @param appHosts returns the current host names of apps */
  constructor(
    private readonly wanted: IngressCertificates,
    private readonly files: CertificateFiles,
    private readonly proxy: MasterSocket,
    private readonly appHosts: () => readonly string[],
    private readonly log: Logger,
  ) {}

  /** Writes the files that HAProxy needs to start, keeping previously ordered certificates. */
  async prepare(): Promise<void> {
    if (this.wanted.acme) {
      for (const [name, pem] of await this.files.read()) {
        if (name.startsWith(GIVEN)) continue;
        if (isLoadable(pem)) this.ordered.set(name, { pem, triedAt: 0 });
        else this.log.warn({ host: name }, "discarding a damaged certificate file; ZooKeeper has the original");
      }
    }
    await this.files.write(this.all());
  }

  /** Reconciles until the process exits. */
  async run(): Promise<never> {
    for (;;) {
      await this.reconcile().catch(({ message }: Error) =>
        this.log.warn({ reason: message }, "could not reconcile the certificates; retrying"),
      );
      await pause(intervalMs);
    }
  }

  /** Installs the known certificates, then orders missing or expiring ones unless another edge holds the lock. */
  async reconcile(): Promise<void> {
    await this.install();
    const { acme } = this.wanted;
    if (!acme) return;
    await SharedCertificates.open(acme, async (shared) => {
      await shared.inherit();
      this.ordered = await shared.read();
      await this.install();
      if (this.due().length === 0 || !(await shared.lock())) return;

      // Another edge may have ordered some before this one got the lock.
      this.ordered = await shared.read();
      for (const host of this.due()) {
        const ordered = await this.order(acme, host);
        await shared.write(host, ordered);
        this.ordered.set(host, ordered);
        await this.install();
      }
      await this.removeExpired(shared);
    });
  }

  /** Omits the cluster's default certificate, which clients can check at the public endpoint. */
  state(): CertificateState[] {
    const given = this.wanted.given.slice(1).map((pem) => ({
      name: nameOf(pem),
      ends: expiryOf(pem),
      ...(isOld(pem, Date.now()) && { problem: "drover:certificate.file must be replaced with a renewed certificate" }),
    }));
    const ordered = this.hosts().map((name) => {
      const { pem, problem, retryAt } = this.ordered.get(name) ?? {};
      return {
        name,
        ...(pem && { ends: expiryOf(pem) }),
        ...(problem && { problem }),
        ...(retryAt && { retryAt: new Date(retryAt).toISOString() }),
      };
    });
    return [...given, ...ordered];
  }

  /** The expiry of each certificate in use, in Unix milliseconds. A removed app's certificate is left to expire. */
  expiries(): Map<string, number> {
    const given = this.wanted.given.map((pem, index) => [index === 0 ? "default" : nameOf(pem), pem] as const);
    const ordered = this.hosts().map((host) => [host, this.ordered.get(host)?.pem] as const);
    return new Map([...given, ...ordered].flatMap(([name, pem]) => (pem ? [[name, validityOf(pem).to] as const] : [])));
  }

  /** The host names that no configured certificate covers. */
  private hosts(): string[] {
    const { given, acme } = this.wanted;
    if (!acme) return [];
    const others = given.slice(1).map((pem) => new X509Certificate(pem));
    return [...new Set([...acme.hosts, ...this.appHosts()])].filter(
      (host) => host.length <= maxHostLength && !others.some((certificate) => certificate.checkHost(host)),
    );
  }

  private due(): string[] {
    const isRotating = this.wanted.acme?.otherKey !== undefined;
    return this.hosts().filter((host) => isDue(this.ordered.get(host), Date.now(), isRotating));
  }

  private async order(account: AcmeAccount, host: string): Promise<HostCertificate> {
    const triedAt = Date.now();
    try {
      // Loaded lazily, because most clusters and all slaves never need it.
      const { orderCertificate } = await import("./order");
      const pem = await orderCertificate(account, host);
      this.log.info({ host, ends: expiryOf(pem) }, "obtained a certificate");
      return { pem, triedAt };
    } catch (error) {
      const problem = (error as Error).message;
      const retryAfterMs = error instanceof AcmeError ? error.retryAfterMs : undefined;
      const failed = withFailure(this.ordered.get(host), problem, Date.now(), retryAfterMs);
      this.log.warn({ host, reason: problem, retryAt: new Date(failed.retryAt) }, "could not order a certificate");
      return failed;
    }
  }

  /** Keeps a removed app's certificate until it expires, because the app may be deployed again. */
  private async removeExpired(shared: SharedCertificates): Promise<void> {
    const wanted = new Set(this.hosts());
    for (const [host, { pem }] of this.ordered) {
      if (wanted.has(host) || (pem && validityOf(pem).to > Date.now())) continue;
      await shared.remove(host);
      this.ordered.delete(host);
    }
  }

  private async install(): Promise<void> {
    const all = this.all();
    await this.files.write(all);
    await changeCertificates(this.proxy, this.files, all);
  }

  /** All certificates by file name. */
  private all(): Map<string, string> {
    const given = this.wanted.given.map((pem, i) => [`${GIVEN}${i}`, pem] as const);
    const ordered = [...this.ordered].flatMap(([host, { pem }]) => (pem ? [[host, pem] as const] : []));
    return new Map([...given, ...ordered]);
  }
}

function nameOf(pem: string): string {
  return new X509Certificate(pem).subjectAltName?.replaceAll("DNS:", "") ?? "given";
}

function expiryOf(pem: string): string {
  return new Date(validityOf(pem).to).toISOString();
}
