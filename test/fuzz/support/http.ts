import { Agent, request } from "node:http";
import { connect } from "node:net";
import { corrupted, oddText } from "@drover/lib/test/schema-arbitrary";
import fc from "fast-check";
import { damaged, mostly, type Target } from "./fuzz";

/** What a port understands. */
export interface Api {
  /** A port of 127.0.0.1, or a socket's path. */
  at: number | string;
  /** Each as `GET /v2/apps/*id`. */
  routes: readonly string[];
  /** What makes sense in the place of a route's parameters. */
  names?: readonly string[];
  /** Each as `force=true`. */
  queries?: readonly string[];
  /** What every request has, now and then with a spoiled value. */
  headers?: Readonly<Record<string, string>>;
  /** The first that fits a route counts. */
  bodies?: readonly [route: RegExp, body: fc.Arbitrary<unknown>][];
  /** Answers from 500 on that are meant, each as `<status> <body>`. */
  meant?: RegExp;
}

interface Request {
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string;
}

const answerLimitMs = 30_000;
const methods = fc.constantFrom("GET", "HEAD", "POST", "PUT", "PATCH", "OPTIONS", "TRACE");
const headerLines = [
  ...["Accept: text/plain", "Accept: text/event-stream", "Accept-Encoding: gzip", "Content-Type: text/xml"],
  ...["Authorization: Basic YTpi", "Origin: http://a", 'If-None-Match: "a"', "Range: bytes=1-2", "Cookie: a=b"],
  "Expect: 100-continue",
];
/** What no client library sends as it is told to. */
const framing = fc.constantFrom(
  ...["", "Transfer-Encoding: chunked\r\n", "Content-Length: -1\r\n", `Cookie: ${"a".repeat(20_000)}\r\n`],
  "Connection: upgrade\r\nUpgrade: websocket\r\nOrigin: http://a\r\n",
);

/** Only what cannot stand in a request's head is escaped: `%`, `?` and `/` keep their meaning. */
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

/** `<status> <beginning of the body>`; a stream is left as soon as it has begun. */
function ask(at: Api["at"], agent: Agent, sent: Request): Promise<string> {
  const place = typeof at === "string" ? { socketPath: at } : { host: "127.0.0.1", port: at };
  return new Promise((resolve, reject) => {
    const asked = request({ ...place, ...sent, headers: headersOf(sent), agent }, (response) => {
      let answer = `${response.statusCode} `;
      if (response.headers["content-type"] === "text/event-stream") {
        resolve(answer);
        asked.destroy();
      }
      response.once("data", (chunk: Buffer) => {
        answer += chunk.subarray(0, 1000);
      });
      response.on("end", () => resolve(answer)).on("error", reject);
    });
    asked.on("timeout", () => asked.destroy(new Error(`no answer in ${answerLimitMs} ms`)));
    // What is no HTTP is refused at its first line, and a long body then meets the close before the answer is read.
    const isRefused = ({ code = "" }: NodeJS.ErrnoException) =>
      !sent.path.startsWith("/") && ["ECONNRESET", "EPIPE"].includes(code);
    asked.on("error", (error) => (isRefused(error) ? resolve("closed") : reject(error))).end(Buffer.from(sent.body));
  });
}

/** Sends bytes and hangs up, so that the connection may be closed without an answer. */
function sendBytes(at: Api["at"], bytes: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = typeof at === "string" ? connect(at) : connect(at, "127.0.0.1");
    socket.setTimeout(answerLimitMs, () => reject(new Error(`neither an answer nor an end in ${answerLimitMs} ms`)));
    socket.on("error", () => {}).on("close", () => resolve("closed"));
    socket.end(bytes).once("data", (chunk) => {
      resolve(/^HTTP\/1\.1 (.*)/s.exec(String(chunk))?.[1] ?? "closed");
      socket.destroy();
    });
  });
}

/** Requests after a port's routes; one in twenty is broken as HTTP. */
export function httpTarget(api: Api): Target<Request | Buffer> {
  const agent = new Agent({ keepAlive: true, timeout: answerLimitMs });
  const whole = requests(api);
  const bytes = fc.tuple(whole, framing).map(bytesOf);
  return {
    inputs: mostly(whole, 20, mostly(damaged(bytes), 3, bytes)),
    deep: /^2/,
    async attempt(input) {
      const answer = await (Buffer.isBuffer(input) ? sendBytes(api.at, input) : ask(api.at, agent, input));
      if (answer.startsWith("5") && !api.meant?.test(answer)) throw new Error(answer);
      return answer.split(" ", 1).join();
    },
  };
}
