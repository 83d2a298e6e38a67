import type { Job } from "@drover/lib/chronos/model/job";
import { sendRequest } from "@drover/lib/http/client";
import type { Settings } from "../settings";
import { type Channel, deliveryTimeoutMs, ownersOf } from "./notification";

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

/** Posts JSON once for each owner, or once for a job without any. Undefined without `--http_notification_url`. */
export function httpChannel(settings: Settings): Channel | undefined {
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
