import { sendRequest } from "@drover/lib/http/client";

export interface HttpRequest {
  method?: "GET" | "POST" | "DELETE";
  headers?: Readonly<Record<string, string>>;
  /** A string is sent unchanged, and anything else as JSON. */
  body?: unknown;
  /** The certificate of a private CA. */
  ca?: string;
}

export interface HttpResponse {
  status: number;
  headers: Readonly<Record<string, string | string[] | undefined>>;
  body: unknown;
}

const timeoutMs = 30_000;

/** Error pages are often not JSON, and stay text. */
export function parseBody(text: string): unknown {
  try {
    return text === "" ? undefined : JSON.parse(text);
  } catch {
    return text;
  }
}

/** Sends a request to a JSON API, and accepts any status. @throws Error when there is no response */
export async function call(
  url: string,
  { method = "GET", headers, body, ca }: HttpRequest = {},
): Promise<HttpResponse> {
  const content = typeof body === "string" ? { body } : { json: body };
  const options = { method, ca, headers: { accept: "application/json", ...headers }, ...content, timeoutMs };
  const response = await sendRequest(url, options).catch((error: Error) => {
    throw new Error(`${url} cannot be reached: ${error.message}`);
  });
  return { ...response, body: parseBody(response.body) };
}

/** The body of a successful response. @throws Error that quotes any other response */
export function bodyOf<Body>({ status, body }: HttpResponse, url: string, what: string): Body {
  if (status >= 200 && status < 300) return body as Body;
  const excerpt = typeof body === "string" ? body.slice(0, 200) : JSON.stringify(body ?? "").slice(0, 300);
  throw new Error(`${what}: ${url} returned ${status}: ${excerpt}`);
}

/** Sends a request that must succeed. @throws Error that starts with `what` and quotes the response */
export async function get<Body>(url: string, options: HttpRequest, what: string): Promise<Body> {
  return bodyOf(await call(url, options), url, what);
}
