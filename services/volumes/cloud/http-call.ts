import { setTimeout as delay } from "node:timers/promises";
import { CloudError } from "./cloud-error";

/** Timeouts and intervals in milliseconds. The defaults suit real clouds. */
export interface Timings {
  /** For one response. */
  responseTimeoutMs: number;
  /** For an operation to finish, such as creating, attaching or detaching. */
  changeTimeoutMs: number;
  /** Between polls or retries. It grows by a fifth each time: up to tenfold, or a twentieth of a longer wait. */
  firstPauseMs: number;
}

/** A detach is the slowest change: azuredisk-csi-driver allows it 240 s, and Nova tries for 160 s (conf/libvirt.py). */
export const defaultTimings: Timings = { responseTimeoutMs: 30_000, changeTimeoutMs: 300_000, firstPauseMs: 1_000 };

/**
 * For an operation that may copy or overwrite all of a volume's data. azuredisk-csi-driver allows this for a background
 * copy of up to 2 TB, and Cinder has no limit.
 */
export const copyTimeoutMs = 10 * 3_600_000;

const tries = 6;
const growth = 1.2;

export interface CloudResponse {
  status: number;
  headers: Headers;
  /** Parsed JSON; undefined when there is none. */
  body: unknown;
  requestId?: string;
}

export interface Call {
  volume: string;
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  url: string;
  /** Replaces the URL in error messages. */
  shown?: string;
  headers?: Record<string, string>;
  body?: unknown;
  /** Statuses that count as success in addition to 2xx. */
  accept?: readonly number[];
  /** For the response. Default: `responseTimeoutMs`. */
  timeoutMs?: number;
}

/** An HTTP client for a cloud's API. Every call has a timeout, and is retried when that is safe. */
export class CloudHttp {
  constructor(
    readonly slave: string,
    readonly timings: Timings = defaultTimings,
  ) {}

  /**
   * Sends one request. It retries after 429 and 503, which mean that nothing was done. Idempotent methods are also
   * retried after other 5xx and connection errors. It honours Retry-After.
   * @throws CloudError with the cloud's message
   */
  async call(call: Call): Promise<CloudResponse> {
    let pauseMs = this.timings.firstPauseMs;
    for (let left = tries - 1; ; left--) {
      const outcome = await this.once(call);
      const again =
        outcome instanceof CloudError
          ? call.method !== "POST"
          : outcome.status === 429 || outcome.status === 503 || (outcome.status >= 500 && call.method !== "POST");
      if (!(outcome instanceof CloudError) && (outcome.status < 300 || call.accept?.includes(outcome.status))) {
        return outcome;
      }
      if (!again || left === 0) throw outcome instanceof CloudError ? outcome : this.refusal(call, outcome);
      const asked = outcome instanceof CloudError ? 0 : Number(outcome.headers.get("retry-after")) * 1000;
      await delay(asked > 0 ? Math.min(asked, this.timings.changeTimeoutMs) : pauseMs);
      pauseMs *= 2;
    }
  }

  /** Polls until there is a result. @throws CloudError with the last observed state */
  async until<T>(
    volume: string,
    what: string,
    check: () => Promise<T | undefined>,
    seen: () => string,
    timeoutMs: number = this.timings.changeTimeoutMs,
  ): Promise<T> {
    const startedMs = Date.now();
    let pauseMs = this.timings.firstPauseMs;
    for (;;) {
      const found = await check();
      if (found !== undefined) return found;
      const waitedMs = Date.now() - startedMs;
      if (waitedMs >= timeoutMs) {
        const detail = `not so after ${timeoutMs} ms; last seen: ${seen()}`;
        throw new CloudError({ volume, slave: this.slave, call: `wait for ${what}` }, detail);
      }
      await delay(Math.min(pauseMs, timeoutMs - waitedMs));
      pauseMs = Math.min(pauseMs * growth, Math.max(10 * this.timings.firstPauseMs, waitedMs / 20));
    }
  }

  error(volume: string, call: string, detail: string): CloudError {
    return new CloudError({ volume, slave: this.slave, call }, detail);
  }

  private async once(call: Call): Promise<CloudResponse | CloudError> {
    try {
      const response = await fetch(call.url, {
        method: call.method,
        headers: {
          Accept: "application/json",
          ...(call.body ? { "Content-Type": "application/json" } : {}),
          ...call.headers,
        },
        body: call.body === undefined ? undefined : JSON.stringify(call.body),
        signal: AbortSignal.timeout(call.timeoutMs ?? this.timings.responseTimeoutMs),
        redirect: "error",
      });
      const text = await response.text();
      const { status, headers } = response;
      const requestId = headers.get("x-openstack-request-id") ?? headers.get("x-compute-request-id");
      return { status, headers, body: parsed(text), requestId: requestId ?? undefined };
    } catch (error) {
      const { message, cause } = error as Error;
      return new CloudError(this.context(call), cause instanceof Error ? `${message}: ${cause.message}` : message);
    }
  }

  private refusal(call: Call, { status, body, requestId }: CloudResponse): CloudError {
    return new CloudError(this.context(call), JSON.stringify(body)?.slice(0, 500) ?? "no body", status, requestId);
  }

  private context({ volume, method, url, shown }: Call) {
    return { volume, slave: this.slave, call: `${method} ${shown ?? new URL(url).pathname}` };
  }
}

function parsed(text: string): unknown {
  if (text === "") return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
