import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import type { Socket } from "node:net";
import { getHeapStatistics } from "node:v8";
import { FairShare } from "../fair-share";
import { bodyHeld } from "./body";

/** Limits on the server resources that clients can use. */
export interface Limits {
  /** The timeout for request headers. Node limits their size to 16 KiB. */
  headersTimeoutMs: number;
  /** The timeout for receiving a whole request. */
  requestTimeoutMs: number;
  /** The total for all clients. */
  connections: number;
  /** The total of buffered request bodies and unread responses for all clients. */
  heldBytes: number;
}

const heapBytes = getHeapStatistics().heap_size_limit;

/** These scale with the process's heap limit. */
export const defaultLimits: Limits = {
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 60_000,
  connections: Math.floor(heapBytes / 65_536),
  heldBytes: Math.floor(heapBytes / 4),
};

/** Longer than common client and load balancer idle timeouts, so that they close first and no request races a close. */
const KEEP_ALIVE_MS = 75_000;

/** The maximum number of pipelined requests on a connection. */
const MAX_PIPELINED = 32;

/** How often timeouts and stream backlogs are checked. */
const CHECK_INTERVAL_MS = 500;

/** A server that enforces the limits. {@link FairShare} decides which connections to close. */
export function limitedServer(handler: RequestListener, limits: Limits): Server {
  const inFlight = new Map<Socket, { request: IncomingMessage; bodyBytes: number }>();
  const unanswered = new WeakMap<Socket, number>();
  const connections = new FairShare(limits.connections, (all) => {
    // The address may be a proxy, so prefer to keep responses and streams that are in progress.
    for (const socket of all.keys()) if (!inFlight.get(socket)?.request.complete) return socket;
    return [...all.keys()].at(-1);
  });
  const bytes = new FairShare(limits.heldBytes, (all) => [...all].reduce((a, b) => (b[1] > a[1] ? b : a))[0]);
  const updateUsage = (socket: Socket) =>
    bytes.hold(socket, (inFlight.get(socket)?.bodyBytes ?? 0) + socket.writableLength);

  const serve: RequestListener = (request, response) => {
    const { socket } = request;
    if (socket.destroyed) return;
    const own = { request, bodyBytes: 0 };
    inFlight.set(socket, own);
    request.on(bodyHeld, (held: number) => {
      own.bodyBytes = held;
      updateUsage(socket);
    });
    response.once("prefinish", () => updateUsage(socket));
    response.once("close", () => {
      if (inFlight.get(socket) === own) inFlight.delete(socket);
      unanswered.set(socket, (unanswered.get(socket) ?? 1) - 1);
      updateUsage(socket);
    });
    handler(request, response);
  };

  const timeouts = {
    headersTimeout: limits.headersTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: KEEP_ALIVE_MS,
  };
  const server = createServer({ ...timeouts, connectionsCheckingInterval: CHECK_INTERVAL_MS, noDelay: true });
  server.on("connection", (socket) => connections.hold(socket, 1));
  server.on("request", (request, response) => {
    const queued = unanswered.get(request.socket) ?? 0;
    unanswered.set(request.socket, queued + 1);
    if (queued >= MAX_PIPELINED) request.socket.destroy();
    else if (response.socket) serve(request, response);
    // Node would run all pipelined handlers at once and buffer their responses.
    else response.once("socket", () => process.nextTick(serve, request, response));
  });
  server.once("listening", () => {
    const timer = setInterval(() => [...inFlight.keys()].forEach(updateUsage), CHECK_INTERVAL_MS).unref();
    server.once("close", () => clearInterval(timer));
  });
  return server;
}
