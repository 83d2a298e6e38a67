import type { ErrorBody } from "./types";

/** A 4xx or 5xx response from Marathon. */
export class MarathonError extends Error {
  constructor(
    readonly status: number,
    readonly body: ErrorBody,
    call: string,
  ) {
    super(`${call} returned ${status}: ${describe(body)}`);
    this.name = "MarathonError";
  }

  /** Ids of the deployments that lock the app; empty when this is another error. */
  get lockingDeployments(): string[] {
    return this.status === 409 ? (this.body.deployments ?? []).map((deployment) => deployment.id) : [];
  }
}

/** No instance responded. */
export class MarathonUnreachable extends Error {
  constructor(call: string, reasons: string[]) {
    super(`${call}: no Marathon responded (${reasons.join("; ")})`);
    this.name = "MarathonUnreachable";
  }
}

/** Whether an error is transient, as during a leader election. */
export function isTransient(error: unknown): error is Error {
  return error instanceof MarathonUnreachable || (error instanceof MarathonError && error.status >= 500);
}

/** Parses an error response. Another body, such as a proxy's error page, becomes the message. */
export function parseErrorBody(text: string): ErrorBody {
  try {
    const body: unknown = JSON.parse(text);
    if (typeof body === "object" && body !== null && "message" in body) return body as ErrorBody;
  } catch {
    // Not JSON, so the text is the message.
  }
  return { message: wordsOf(text) };
}

/** The text of a response without HTML tags, truncated to 500 characters. */
export function wordsOf(page: string): string {
  const text = page.startsWith("<")
    ? page
        .replace(/<[^>]*>/g, " ")
        .replace(/\s+/g, " ")
        .trim()
    : page;
  return text.slice(0, 500);
}

function describe(body: ErrorBody): string {
  const { details } = body;
  if (details === undefined) return body.message;
  if (typeof details === "string") return `${body.message}: ${details}`;
  return `${body.message}: ${details.map(({ path, errors }) => `${path} ${errors.join(", ")}`).join("; ")}`;
}
