import type { Job } from "@drover/lib/chronos/model/job";
import { sendRequest } from "@drover/lib/http/client";
import type { Logger } from "@drover/lib/log";
import { retry } from "@drover/lib/poll";
import type { Settings } from "../settings";
import { type Channel, deliveryTimeoutMs, type JobFailure, notificationsOf, ownersOf } from "./notification";

/** `a@example.com` or `Name <a@example.com>` */
const addressPattern = /^(?:[^<>]*<([^\s<>@]+@[^\s<>@]+)>|([^\s<>@]+@[^\s<>@]+))$/;

/** The job's fields in upstream's payload, which has them all as strings. */
const jobFields = [
  ...["command", "cpus", "mem", "retries", "softError", "executor", "executorFlags"],
  ...["successCount", "errorCount", "errorsSinceLastSuccess", "lastSuccess", "lastError"],
] as (keyof Job)[];

class StatusError extends Error {
  constructor(readonly status: number) {
    super(`the endpoint returned HTTP ${status}`);
  }
}

export interface DeliveryLimits {
  /** A message is retried until it is this old. */
  retryForMs: number;
  retryEveryMs: number;
  /** For each channel. Further messages are dropped. */
  maxQueued: number;
}

const defaultLimits: DeliveryLimits = { retryForMs: 10 * 60_000, retryEveryMs: 30_000, maxQueued: 1_000 };

interface Queue {
  channel: Channel;
  length: number;
  /** Resolves when the last message is delivered or dropped. */
  tail: Promise<void>;
  dropped: number;
}

/** Delivers failure notifications in the background, so that a dead receiver delays neither jobs nor the other channel. */
export class Notifier {
  private readonly queues: Queue[];

  constructor(
    private readonly settings: Settings,
    private readonly log: Logger,
    private readonly limits = defaultLimits,
  ) {
    this.queues = [mailChannel(settings), httpChannel(settings)].flatMap((channel) =>
      channel ? { channel, length: 0, tail: Promise.resolve(), dropped: 0 } : [],
    );
  }

  /** Resolves when every message is delivered or dropped. Never rejects. */
  async notify(failure: JobFailure): Promise<void> {
    for (const notification of notificationsOf(failure, this.settings.cluster_name)) {
      for (const queue of this.queues) {
        for (const deliver of queue.channel.deliveries(notification)) this.enqueue(queue, failure.job.name, deliver);
      }
    }
    await Promise.all(this.queues.map(({ tail }) => tail));
  }

  /** The number of undelivered messages, for each configured channel. */
  dropped(): { channel: string; count: number }[] {
    return this.queues.map(({ channel, dropped }) => ({ channel: channel.name, count: dropped }));
  }

  private enqueue(queue: Queue, job: string, deliver: () => Promise<void>): void {
    const { retryForMs, retryEveryMs, maxQueued } = this.limits;
    const { name: channel, isTransient } = queue.channel;
    const drop = (reason: string) => {
      queue.dropped++;
      this.log.error({ job, channel, reason }, "could not send a failure notification");
    };
    if (queue.length >= maxQueued) {
      drop(`${maxQueued} others are waiting`);
      return;
    }
    queue.length++;
    const deadlineMs = Date.now() + retryForMs;
    queue.tail = queue.tail
      .then(() =>
        retry(deliver, { timeoutMs: deadlineMs - Date.now(), intervalMs: retryEveryMs, retryIf: isTransient }),
      )
      .catch((error: Error) => drop(error.message))
      .finally(() => queue.length--);
  }
}

/** Posts JSON once for each owner, or once for a job without any. Undefined without `--http_notification_url`. */
function httpChannel(settings: Settings): Channel | undefined {
  const { http_notification_url: url, http_notification_credentials: auth } = settings;
  if (!url) return undefined;
  return {
    name: "http",
    deliveries: ({ job, subject, message }) => {
      const owners = ownersOf(job);
      const fields = Object.fromEntries(jobFields.map((name) => [name, String(job[name])]));
      const uris = [...job.fetch.map(({ uri }) => uri), ...job.uris].join(",");
      return (owners.length > 0 ? owners : [undefined]).map((to) => async () => {
        const json = { subject, message, to, job: job.name, ...fields, uris };
        const options = { method: "POST", json, timeoutMs: deliveryTimeoutMs, ...(auth && { auth }) };
        const { status } = await sendRequest(url, options);
        if (status >= 300) throw new StatusError(status);
      });
    },
    isTransient: (error) => !(error instanceof StatusError) || error.status >= 500 || error.status === 429,
  };
}

/** Mails a job's owners. Undefined without `--mail_server`. */
function mailChannel(settings: Settings): Channel | undefined {
  const { mail_server: server, mail_from: from, mail_user: user, mail_password: pass } = settings;
  if (!server) return undefined;
  const secure = settings.mail_ssl || server.port === 465;
  const requireTLS = settings.mail_require_tls ?? user !== undefined;
  const options = {
    ...{ ...server, secure, requireTLS },
    auth: user === undefined ? undefined : { user, pass },
    // Where plain text is acceptable, so is a relay's self-signed certificate.
    tls: { rejectUnauthorized: secure || requireTLS },
    connectionTimeout: deliveryTimeoutMs,
    greetingTimeout: deliveryTimeoutMs,
    socketTimeout: deliveryTimeoutMs,
    dnsTimeout: deliveryTimeoutMs,
  };
  return {
    name: "mail",
    deliveries: ({ job, subject, message }) =>
      ownersOf(job).flatMap((owner) => {
        const [, bracketed, address = bracketed] = addressPattern.exec(owner) ?? [];
        // An owner may also be a team's name.
        if (address === undefined) return [];
        return async () => {
          // Loaded on use, because most clusters send no mail.
          const { createTransport } = await import("nodemailer");
          await createTransport(options).sendMail({ from, to: { name: "", address }, subject, text: message });
        };
      }),
    isTransient: (error) => ((error as { responseCode?: number }).responseCode ?? 0) < 500,
  };
}
