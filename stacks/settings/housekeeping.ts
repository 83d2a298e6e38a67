import { X509Certificate } from "node:crypto";
import * as z from "zod";

const days = z.number("a number of days").positive("more than 0 days").max(36_500, "at most 36500 days");

const megabytes = (least: number) =>
  z.int("a whole number of MB").min(least, `at least ${least} MB`).max(1_000_000, "at most 1000000 MB");

function isCertificate(text: string): boolean {
  try {
    return new X509Certificate(text).raw.length > 0;
  } catch {
    return false;
  }
}

function isSyslogUrl(text: string): boolean {
  const port = Number(/^(?:tcp|tls|udp):\/\/[A-Za-z0-9][A-Za-z0-9.-]*:(\d{1,5})$/.exec(text)?.[1]);
  return port >= 1 && port <= 65_535;
}

const logForwarding = z
  .strictObject({
    /** The syslog receiver: `tls://`, `tcp://` or `udp://`, a host and a port. */
    url: z
      .string()
      .refine(isSyslogUrl, "tls://, tcp:// or udp://, a host and a port, such as tls://logs.example.org:6514"),
    /** For TLS: the CA certificate in PEM. Default: Debian's public CAs. */
    caCertificate: z.string().refine(isCertificate, "a certificate in PEM, not a file's name").optional(),
    /** Disk space on each machine for lines that the receiver has not taken. Further lines are dropped. */
    queueMb: megabytes(4).default(256),
  })
  .refine(({ url, caCertificate }) => !caCertificate || url.startsWith("tls:"), {
    path: ["url"],
    message: "a tls:// URL, because there is a caCertificate",
  });

export const housekeepingSettings = {
  /** Forward the logs of tasks and services to syslog. See [Logs and disk space](retention.md). */
  logForwarding: logForwarding.optional(),

  /** Limits of what accumulates on disk. */
  retention: z
    .strictObject({
      /** Time that machines keep an unused image. */
      imageDays: days.default(7),
      /** Time that slaves keep an ended task's sandbox. */
      sandboxDays: days.max(365, "at most 365 days").default(7),
      /** Time that the registry keeps an image that has no tag and that no definition references. */
      registryDays: days.default(30),
      /** Number of newest tags in each repository that protect their image. Default: all. */
      registryTags: z.int("a whole number").min(1, "at least 1").optional(),
      /** Size of each machine's journal. */
      journalMb: megabytes(16).default(512),
      /** Size of each GlusterFS log file. */
      glusterLogMb: megabytes(1).default(20),
      /** Amount of the newest audit log that is kept. The default holds 3 million changes. */
      auditMb: megabytes(1).default(1024),
    })
    .prefault({}),
};
