// biome-ignore lint/suspicious/noExplicitAny: tests read arbitrary API responses
export type Json = any;

export interface JsonResponse {
  status: number;
  headers: Headers;
  /** The raw text if it is not JSON. */
  body: Json;
}

/** Calls a JSON API without following redirects. @param body a string is sent unchanged */
export async function callJson(
  method: string,
  url: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<JsonResponse> {
  const response = await fetch(url, {
    method,
    redirect: "manual",
    headers: { ...(body === undefined ? {} : { "Content-Type": "application/json" }), ...headers },
    ...(body === undefined ? {} : { body: typeof body === "string" ? body : JSON.stringify(body) }),
  });
  const text = await response.text();
  const isJson = response.headers.get("content-type")?.includes("json");
  return { status: response.status, headers: response.headers, body: isJson ? parsed(text) : text };
}

/** One upstream Chronos response is labelled as JSON but is not valid JSON. */
function parsed(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
