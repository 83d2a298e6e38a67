import { Agent, request } from "node:http";
import { connect } from "node:net";
import { corrupted, oddText } from "@drover/lib/test/schema-arbitrary";
import fc from "fast-check";
import { damaged, mostly, type Target } from "./fuzz";

/** Describes an HTTP API to fuzz. */
export interface Api {
  /** A port of 127.0.0.1, or a socket's path. */
  at: number | string;
  /** Each as `GET /v2/apps/*id`. */
  routes: readonly string[];
  /** Plausible values for route parameters. */
  names?: readonly string[];
  /** Each as `force=true`. */
  queries?: readonly string[];
  /** Headers for every request, occasionally with a corrupted value. */
  headers?: Readonly<Record<string, string>>;
  /** The first entry that matches a route is used. */
  bodies?: readonly [route: RegExp, body: fc.Arbitrary<unknown>][];
  /** Matches intended 5xx responses, as `<status> <body>`. */
  expected5xx?: RegExp;
}

interface Request {
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string;
}

const timeoutMs = 30_000;
const methods = fc.constantFrom("GET", "HEAD", "POST", "PUT", "PATCH", "OPTIONS", "TRACE");
const headerLines = [
  ...["Accept: text/plain", "Accept: text/event-stream", "Accept-Encoding: gzip", "Content-Type: text/xml"],
  ...["Authorization: Basic YTpi", "Origin: http://a", 'If-None-Match: "a"', "Range: bytes=1-2", "Cookie: a=b"],
  "Expect: 100-continue",
];
/** Header lines that no client library would send verbatim. */
const framing = fc.constantFrom(
  ...["", "Transfer-Encoding: chunked\r\n", "Content-Length: -1\r\n", `Cookie: ${"a".repeat(20_000)}\r\n`],
  "Connection: upgrade\r\nUpgrade: websocket\r\nOrigin: http://a\r\n",
);

/** Escapes only characters that cannot appear in a request line or header. `%`, `?` and `/` keep their meaning. */
const sendable = (text: string) => String(Buffer.from(text)).replace(/[^!-~]/gu, encodeURIComponent);
const word = (known: readonly string[]) => mostly(fc.constantFrom(...known), 4, corrupted(fc.constantFrom(...known)));

function requests({ routes, names = ["a"], queries = ["a=b"], headers = {}, bodies = [] }: Api): fc.Arbitrary<Request> {
  const query = fc.array(word(queries), { maxLength: 2 }).map((all) => (all.length > 0 ? `?${all.join("&")}` : ""));
  const header = fc.tuple(fc.constantFrom(...headerLines), mostly(fc.constant(""), 2, oddText)).map(([line, odd]) => {
    const [name = "", value] = line.split(": ");
    return { [name]: value + sendable(odd) };
  });
  const own = Object.entries(headers).map(([name, value]) =>
    word([value]).map((text) => ({ [name]: text.split(" ").map(sendable).join(" ") })),
  );
  const each = routes.map((route) => {
    const [method = "", pattern = ""] = route.split(" ");
    const segments = pattern.split("/").map((part) => (/^[:*]\w+$/.test(part) ? word(names) : fc.constant(part)));
    const path = fc.tuple(...segments).map((parts) => parts.join("/"));
    const json = bodies.find(([fits]) => fits.test(route))?.[1].map((value) => JSON.stringify(value));
    const arbitrary = fc.record({
      method: method === "*" ? methods : mostly(fc.constant(method), 20, methods),
      path: fc.tuple(mostly(path, 20, corrupted(path)), query).map((parts) => sendable(parts.join(""))),
      headers: fc.tuple(...own, mostly(fc.constant({}), 5, header)).map((all) => Object.assign({}, ...all)),
      body: json ? mostly(json, 10, corrupted(json)) : mostly(fc.constant(""), 10, oddText),
    });
    return { arbitrary, weight: json ? 4 : 1 };
  });
  return fc.oneof(...each);
}

function headersOf({ headers, body }: Request) {
  return { Host: "a", "Content-Type": "application/json", "Content-Length": Buffer.byteLength(body), ...headers };
}

function bytesOf([sent, more]: [Request, string]): Buffer {
  const lines = Object.entries(headersOf(sent)).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`${sent.method} ${sent.path} HTTP/1.1\r\n${lines.join("")}${more}\r\n${sent.body}`);
}

/** Returns `<status> <start of the body>`. Closes an event stream as soon as it starts. */
function send(at: Api["at"], agent: Agent, sent: Request): Promise<string> {
  const place = typeof at === "string" ? { socketPath: at } : { host: "127.0.0.1", port: at };
  return new Promise((resolve, reject) => {
    const outgoing = request({ ...place, ...sent, headers: headersOf(sent), agent }, (response) => {
      let result = `${response.statusCode} `;
      if (response.headers["content-type"] === "text/event-stream") {
        resolve(result);
        outgoing.destroy();
      }
      response.once("data", (chunk: Buffer) => {
        result += chunk.subarray(0, 1000);
      });
      response.on("end", () => resolve(result)).on("error", reject);
    });
    outgoing.on("timeout", () => outgoing.destroy(new Error(`no response in ${timeoutMs} ms`)));
    // The server rejects invalid HTTP at the first line, so writing a long body can fail before the response is read.
    const isRejected = ({ code = "" }: NodeJS.ErrnoException) =>
      !sent.path.startsWith("/") && ["ECONNRESET", "EPIPE"].includes(code);
    outgoing
      .on("error", (error) => (isRejected(error) ? resolve("closed") : reject(error)))
      .end(Buffer.from(sent.body));
  });
}

/** Sends raw bytes and half-closes. The server may close the connection without a response. */
function sendBytes(at: Api["at"], bytes: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = typeof at === "string" ? connect(at) : connect(at, "127.0.0.1");
    socket.setTimeout(timeoutMs, () => reject(new Error(`neither a response nor a close in ${timeoutMs} ms`)));
    socket.on("error", () => {}).on("close", () => resolve("closed"));
    socket.end(bytes).once("data", (chunk) => {
      resolve(/^HTTP\/1\.1 (.*)/s.exec(String(chunk))?.[1] ?? "closed");
      socket.destroy();
    });
  });
}

/** Requests for an API's routes. One in twenty is malformed HTTP. */
export function httpTarget(api: Api): Target<Request | Buffer> {
  const agent = new Agent({ keepAlive: true, timeout: timeoutMs });
  const whole = requests(api);
  const bytes = fc.tuple(whole, framing).map(bytesOf);
  return {
    inputs: mostly(whole, 20, mostly(damaged(bytes), 3, bytes)),
    accepted: /^2/,
    async attempt(input) {
      const result = await (Buffer.isBuffer(input) ? sendBytes(api.at, input) : send(api.at, agent, input));
      if (result.startsWith("5") && !api.expected5xx?.test(result)) throw new Error(result);
      return result.split(" ", 1).join();
    },
  };
}
