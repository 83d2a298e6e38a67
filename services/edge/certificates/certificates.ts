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

const roundMs = 30_000;

/** Longer names leave no room for `.pem` in the name of a file. */
const longestHost = 250;

/** What the files of given certificates begin with; no host name has an underscore. */
const GIVEN = "given_";

/** What there is to tell of a certificate. */
export interface CertificateState {
  name: string;
  /** ISO 8601; undefined where there is none yet. */
  ends?: string;
  problem?: string;
  /** ISO 8601: when a failed order is repeated. */
  retryAt?: string;
}

/** The certificates of a front proxy: the given ones, and those that one edge of the cluster orders for all. */
export class Certificates {
  private ordered: HostCertificates = new Map();

  /** @param appHosts the host names of apps, at the time when it is called */
  constructor(
    private readonly wanted: IngressCertificates,
    private readonly files: CertificateFiles,
    private readonly proxy: MasterSocket,
    private readonly appHosts: () => readonly string[],
    private readonly log: Logger,
  ) {}

  /** Makes sure that HAProxy can start, with the ordered certificates that were there before. */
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

  /** Keeps HAProxy and the certificates in line for as long as this process lives. */
  async run(): Promise<never> {
    for (;;) {
      await this.round().catch(({ message }: Error) =>
        this.log.warn({ reason: message }, "could not bring the certificates in line, tries again"),
      );
      await pause(roundMs);
    }
  }

  /** Gives HAProxy what there is, then orders what is missing or old, unless another edge does. */
  async round(): Promise<void> {
    await this.install();
    const { acme } = this.wanted;
    if (!acme) return;
    await SharedCertificates.open(acme, async (shared) => {
      await shared.inherit();
      this.ordered = await shared.read();
      await this.install();
      if (this.due().length === 0 || !(await shared.lock())) return;

      // Another edge may have ordered some before this one had the lock.
      this.ordered = await shared.read();
      for (const host of this.due()) {
        const ordered = await this.order(acme, host);
        await shared.write(host, ordered);
        this.ordered.set(host, ordered);
        await this.install();
      }
      await this.removeEnded(shared);
    });
  }

  /** All but the cluster's own, which is the front door's to tell. */
  state(): CertificateState[] {
    const given = this.wanted.given.slice(1).map((pem) => ({
      name: new X509Certificate(pem).subjectAltName?.replaceAll("DNS:", "") ?? "given",
      ends: endOf(pem),
      ...(isOld(pem, Date.now()) && { problem: "drover:certificate.file needs the next one" }),
    }));
    const ordered = this.hosts().map((name) => {
      const { pem, problem, retryAt } = this.ordered.get(name) ?? {};
      return {
        name,
        ...(pem && { ends: endOf(pem) }),
        ...(problem && { problem }),
        ...(retryAt && { retryAt: new Date(retryAt).toISOString() }),
      };
    });
    return [...given, ...ordered];
  }

  /** Host names for which certificates are ordered: those that no given one has. */
  private hosts(): string[] {
    const { given, acme } = this.wanted;
    if (!acme) return [];
    const others = given.slice(1).map((pem) => new X509Certificate(pem));
    return [...new Set([...acme.hosts, ...this.appHosts()])].filter(
      (host) => host.length <= longestHost && !others.some((certificate) => certificate.checkHost(host)),
    );
  }

  private due(): string[] {
    const isRotating = this.wanted.acme?.otherKey !== undefined;
    return this.hosts().filter((host) => isDue(this.ordered.get(host), Date.now(), isRotating));
  }

  private async order(account: AcmeAccount, host: string): Promise<HostCertificate> {
    const triedAt = Date.now();
    try {
      // Loaded only here: few clusters and no slave need it.
      const { orderCertificate } = await import("./order");
      const pem = await orderCertificate(account, host);
      this.log.info({ host, ends: endOf(pem) }, "has a new certificate");
      return { pem, triedAt };
    } catch (error) {
      const problem = (error as Error).message;
      const retryAfterMs = error instanceof AcmeError ? error.retryAfterMs : undefined;
      const failed = withFailure(this.ordered.get(host), problem, Date.now(), retryAfterMs);
      this.log.warn({ host, reason: problem, retryAt: new Date(failed.retryAt) }, "could not order a certificate");
      return failed;
    }
  }

  /** A certificate stays until its end when its app has gone: the app may come back. */
  private async removeEnded(shared: SharedCertificates): Promise<void> {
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

  /** By the name of their file. */
  private all(): Map<string, string> {
    const given = this.wanted.given.map((pem, i) => [`${GIVEN}${i}`, pem] as const);
    const ordered = [...this.ordered].flatMap(([host, { pem }]) => (pem ? [[host, pem] as const] : []));
    return new Map([...given, ...ordered]);
  }
}

function endOf(pem: string): string {
  return new Date(validityOf(pem).to).toISOString();
}
