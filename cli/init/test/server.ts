import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

export interface MockResponse {
  status?: number;
  headers?: Record<string, string>;
  body?: unknown;
}

/** A recorded request. */
export interface Question {
  method: string;
  path: string;
  headers: Record<string, string | string[] | undefined>;
  body: string;
  answer: MockResponse;
}

const notFound: MockResponse = { status: 404, body: { error: { code: "NotFound", message: "no such path" } } };

/**
 * Mocks a cloud's HTTP API for one test. `{url}` in a response becomes the server's own URL.
 * @param answers by "METHOD /path", without the query
 */
export async function testServer(
  answers: Readonly<Record<string, MockResponse>>,
): Promise<{ url: string; asked: Question[] }> {
  const asked: Question[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => {
      body += chunk;
    });
    request.on("end", () => {
      const { method = "", url: path = "", headers } = request;
      const answer = answers[`${method} ${path.split("?")[0]}`] ?? notFound;
      asked.push({ method, path, headers, body, answer });
      response.writeHead(answer.status ?? 200, { "content-type": "application/json", ...answer.headers });
      response.end(JSON.stringify(answer.body ?? {}).replaceAll("{url}", url));
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  onTestFinished(() => {
    server.close();
  });
  return { url, asked };
}
