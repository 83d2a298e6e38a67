import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { sendRequest } from "@drover/lib/http/client";
import { HttpError, text } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { type CleanUpRequest, type CleanUpResult, cleanUpPath, parseRequest } from "./clean-up";
import { IdleRunner } from "./idle-runner";

export interface GatewayOptions {
  /** The write endpoint of docker-registry. */
  socketPath: string;
  /** The clean-up starts only after this long without a push. */
  quietMs: number;
  cleanUp: (request: CleanUpRequest, signal: AbortSignal) => Promise<CleanUpResult>;
}

const idleTimeoutMs = 20 * 60_000;

/** A client that vanishes during an upload must not hold off the clean-up forever. */
const socketTimeoutMs = 10 * 60_000;

function forward(socketPath: string, incoming: IncomingMessage, reply: ServerResponse): Promise<void> {
  const { connection: _, expect: __, ...headers } = incoming.headers;
  const upstream = request({ socketPath, method: incoming.method, path: incoming.url, headers, agent: false });
  upstream.on("response", (response) => {
    const { connection: _, ...rest } = response.headers;
    pipeline(response, reply.writeHead(response.statusCode ?? 502, rest), () => {});
  });
  upstream.on("error", (error) => {
    if (!reply.headersSent) reply.writeHead(502).end(`${error.message}\n`);
  });
  // A complete request is left to finish, so that the clean-up never overlaps its writes.
  incoming.on("close", () => incoming.complete || upstream.destroy());
  incoming.pipe(upstream);
  return new Promise((resolve) =>
    upstream.on("close", () => {
      incoming.resume();
      resolve();
    }),
  );
}

function cleanUpRouter({ socketPath, cleanUp }: GatewayOptions, runner: IdleRunner): Router {
  const translate = (error: unknown) => new HttpError(500, (error as Error).message);
  return new Router({ bodyLimitBytes: 16 * 1024 * 1024, translate }).on("POST", cleanUpPath, async (context) => {
    const headers = { authorization: context.request.headers.authorization ?? "" };
    const login = await sendRequest("http://registry/v2/", { socketPath, headers, timeoutMs: 30_000 });
    if (login.status !== 200) throw new HttpError(401, "the clean-up needs the push password");
    const wanted = parseRequest(await context.json());
    const result = await runner.run((signal) => cleanUp(wanted, signal), idleTimeoutMs);
    if (!result) return text("another clean-up is running\n");
    const deleted = result.deleted.map((name) => `deleted ${name}\n`).join("");
    return text(`${deleted}${result.kept} images are kept\n`);
  });
}

/**
 * The write port. docker-registry can lose an image if garbage is collected during a push, so the gateway passes
 * requests on, and collects only while there are none.
 */
export function createGateway(options: GatewayOptions): Server {
  const runner = new IdleRunner(options.quietMs);
  const router = cleanUpRouter(options, runner);
  const serve = async (incoming: IncomingMessage, reply: ServerResponse) => {
    if (incoming.url === cleanUpPath) {
      incoming.socket.setTimeout(0);
      return router.handle(incoming, reply);
    }
    // Health checks and anonymous requests cannot write.
    if (!incoming.headers.authorization) return forward(options.socketPath, incoming, reply);
    try {
      await runner.enter();
      if (!incoming.destroyed) await forward(options.socketPath, incoming, reply);
    } finally {
      runner.leave();
    }
  };
  const handle = (incoming: IncomingMessage, reply: ServerResponse) =>
    serve(incoming, reply).catch(() => reply.destroy());
  // Uploading a layer may take any time.
  const timeouts = { requestTimeout: 0, headersTimeout: 60_000, keepAliveTimeout: 75_000 };
  return createServer(timeouts, handle).setTimeout(socketTimeoutMs);
}
