import type { Job } from "@drover/lib/chronos/model/job";
import type { Run } from "@drover/lib/chronos/model/run";

/** A run that failed after its last retry. */
export interface JobFailure {
  /** With its counters after the failure. */
  job: Job;
  run: Run;
  /** Why the task failed, such as its exit code. */
  reason?: string;
  /** Whether `--disable_after_failures` has just disabled the job. */
  isDisabledNow: boolean;
}

export interface Notification {
  job: Job;
  subject: string;
  message: string;
}

/** A way to deliver notifications. */
export interface Channel {
  name: "mail" | "http";
  /** One function for each message to send, so that a retry repeats only the one that failed. */
  deliveries(notification: Notification): (() => Promise<void>)[];
  /** Whether another attempt could succeed. */
  isTransient(error: Error): boolean;
}

export const deliveryTimeoutMs = 20_000;

const maxOwners = 50;

/** `owner` is a comma-separated list. */
export function ownersOf({ owner }: Job): string[] {
  const owners = owner.split(",").map((each) => each.trim());
  return [...new Set(owners)].filter(Boolean).slice(0, maxOwners);
}

/** The subjects are upstream's, because mail filters match them. */
export function notificationsOf({ job, run, reason, isDisabledNow }: JobFailure, cluster?: string): Notification[] {
  const subject = `${cluster ? `[${cluster}] ` : ""}[Chronos] job '${job.name}'`;
  const details = [
    `The job ${job.name} failed at ${job.lastError}.`,
    "",
    ...(reason ? [`Reason: ${reason}`] : []),
    `Attempts: ${run.attempt + 1}`,
    `Task id: ${run.taskId}`,
    `Last success: ${job.lastSuccess || "never"}`,
  ];
  const disabled = `The job ${job.name} was disabled after ${job.errorsSinceLastSuccess} failures in a row. Fix it, then set "disabled" to false.`;
  return [
    { job, subject: `${subject} failed!`, message: details.join("\n") },
    ...(isDisabledNow ? [{ job, subject: `${subject} disabled`, message: disabled }] : []),
  ];
}
