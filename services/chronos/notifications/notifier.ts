import type { Logger } from "@drover/lib/log";
import { retry } from "@drover/lib/poll";
import type { Settings } from "../settings";
import { httpChannel } from "./http-channel";
import { mailChannel } from "./mail-channel";
import { type Channel, type JobFailure, notificationsOf } from "./notification";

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
