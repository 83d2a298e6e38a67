import type { IncomingMessage, ServerResponse } from "node:http";
import { parseJson, readBody } from "./body";
import { empty, HttpError, type Reply, text } from "./reply";

/** Far deeper than any real definition, and far below what overflows the stack of recursive code. */
const MAX_DEPTH = 200;

const [quote, backslash, comma, openList, closeList, openObject, closeObject] = Buffer.from('"\\,[]{}');

/** A handler's argument. */
export interface Context {
  request: IncomingMessage;
  /** For streams and proxies: a handler that writes here returns undefined. */
  response: ServerResponse;
  method: string;
  /** The raw path, without the query string. */
  path: string;
  query: URLSearchParams;
  /** The decoded path parameters. */
  params: Record<string, string>;
  /** Reads the body. @throws HttpError 413 above the router's limit */
  body(): Promise<Buffer>;
  /** Reads and parses a JSON body. @throws HttpError 413, 400 */
  json(): Promise<unknown>;
}

/** No route matches: 404, or 405 with an Allow header. */
export class NoRouteError extends HttpError {}

export type Handler = (context: Context) => Reply | undefined | Promise<Reply | undefined>;

export interface RouterOptions {
  /** Default: 1 MiB. A body may hold one JSON value per 128 bytes of this limit. */
  bodyLimitBytes?: number;
  /** Builds an error response. Default: the message as plain text. */
  onError?: (error: HttpError, context: Context) => Reply;
  /** Converts other errors to an HttpError. Returns undefined for an unexpected error. */
  translate?: (error: unknown) => HttpError | undefined;
  /** Called for an unexpected error, before the 500 response is sent. */
  onUnexpectedError?: (error: unknown, context: Context) => void;
}

interface Route {
  method: string;
  pattern: string;
  match: (path: string) => Record<string, string> | undefined;
  handler: Handler;
}

/** Reduces a request target to `/path?query`. Servers must also accept `http://host/path` (RFC 9112, 3.2.2). */
export function originForm(target = "/"): string {
  return target.replace(/^https?:\/\/[^/?]*(?=\/|\?|$)/i, "").replace(/^(?!\/)/, "/");
}

/** Dispatches a request to the first route that matches its method and path. */
export class Router {
  private readonly routes: Route[] = [];

  constructor(private readonly options: RouterOptions = {}) {}

  /** Adds a route. The method `*` matches all methods, and GET also matches HEAD. See {@link compilePattern}. */
  on(method: string, pattern: string, handler: Handler): this {
    this.routes.push({ method, pattern, match: compilePattern(pattern), handler });
    return this;
  }

  /** All routes, each as `GET /v2/apps/*id`. */
  list(): string[] {
    return this.routes.map(({ method, pattern }) => `${method} ${pattern}`);
  }

  /** A node:http request listener. Never rejects. */
  readonly handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const context = this.contextOf(request, response);
    try {
      send(response, await this.dispatch(context));
    } catch (error) {
      send(response, this.replyTo(error, context));
    }
  };

  private contextOf(request: IncomingMessage, response: ServerResponse): Context {
    const target = originForm(request.url);
    const mark = target.indexOf("?");
    const { bodyLimitBytes = 1024 * 1024 } = this.options;
    const body = async () => {
      const whole = await readBody(request, bodyLimitBytes);
      checkJsonSize(whole, Math.ceil(bodyLimitBytes / 128));
      return whole;
    };
    return {
      request,
      response,
      method: request.method ?? "GET",
      path: mark === -1 ? target : target.slice(0, mark),
      query: new URLSearchParams(mark === -1 ? "" : target.slice(mark + 1)),
      params: {},
      body,
      json: async () => parseJson(await body()),
    };
  }

  private async dispatch(context: Context): Promise<Reply | undefined> {
    const allowed = new Set<string>();
    for (const route of this.routes) {
      const params = route.match(context.path);
      if (params && accepts(route.method, context.method)) {
        return route.handler({ ...context, params });
      }
      if (params) {
        allowed.add(route.method);
      }
    }
    if (allowed.size > 0) {
      if (allowed.has("GET")) allowed.add("HEAD");
      const list = [...allowed, "OPTIONS"].join(", ");
      if (context.method === "OPTIONS") return empty(200, { Allow: list });
      throw new NoRouteError(405, `${context.method} is not allowed here, only ${list}`, { Allow: list });
    }
    throw new NoRouteError(404, `no route matches ${context.path}`);
  }

  private replyTo(error: unknown, context: Context): Reply {
    const known = error instanceof HttpError ? error : this.options.translate?.(error);
    if (known === undefined) {
      this.options.onUnexpectedError?.(error, context);
    }
    const failure = known ?? new HttpError(500, "internal error");
    return this.options.onError?.(failure, context) ?? text(failure.message, failure.status, failure.headers);
  }
}

function accepts(route: string, method: string): boolean {
  return route === "*" || route === method || (route === "GET" && method === "HEAD");
}

/** Writes a reply, or destroys the response if its headers were already sent. */
function send(response: ServerResponse, reply: Reply | undefined): void {
  if (reply === undefined) {
    return;
  }
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const length = Buffer.byteLength(reply.body ?? "");
  const mayHaveBody = reply.status !== 204 && reply.status !== 304;
  response.writeHead(reply.status, { ...(mayHaveBody ? { "Content-Length": length } : {}), ...reply.headers });
  response.end(mayHaveBody ? reply.body : undefined);
}

/**
 * Compiles a path pattern: `:name` matches one segment, `*name` one or more, and everything else is literal.
 * `/v2/apps/*app/tasks` matches `/v2/apps/shop/web/tasks` with app = `shop/web`.
 */
function compilePattern(pattern: string): (path: string) => Record<string, string> | undefined {
  const source = pattern
    .split("/")
    .map((segment) => {
      const name = /^[:*]([A-Za-z]\w*)$/.exec(segment)?.[1];
      if (name === undefined) {
        return segment.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
      }
      return segment.startsWith(":") ? `(?<${name}>[^/]+)` : `(?<${name}>.+)`;
    })
    .join("/");
  const expression = new RegExp(`^${source}$`);
  return (path) => {
    const match = expression.exec(path);
    return match ? decodeAll(match.groups ?? {}) : undefined;
  };
}

function decodeAll(groups: Record<string, string>): Record<string, string> | undefined {
  try {
    return Object.fromEntries(Object.entries(groups).map(([name, value]) => [name, decodeURIComponent(value)]));
  } catch {
    return undefined; // invalid percent-encoding matches no route
  }
}

/**
 * Checks the size of JSON before parsing. Parsed, `[{},{},…]` takes 20 times its length in memory, and its schema
 * errors 100 times. Syntax errors are left to the parser.
 * @throws HttpError 413 for too many values, 400 for too deep nesting
 */
function checkJsonSize(body: Buffer, maxValues: number): void {
  let [values, level, inString] = [0, 0, false];
  for (let at = 0; at < body.length; at++) {
    const byte = body[at];
    if (byte === backslash) at++;
    else if (byte === quote) inString = !inString;
    else if (inString) continue;
    else if (byte === comma) values++;
    else if (byte === closeList || byte === closeObject) level--;
    else if (byte === openList || byte === openObject) {
      values++;
      if (++level > MAX_DEPTH) throw new HttpError(400, `the body is nested more than ${MAX_DEPTH} deep`);
    }
  }
  if (values > maxValues) throw new HttpError(413, `the body has ${values} values, at most ${maxValues} are accepted`);
}
