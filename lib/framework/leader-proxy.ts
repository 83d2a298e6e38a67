import { type IncomingMessage, type OutgoingHttpHeaders, request as open, type ServerResponse } from "node:http";
import type { Logger } from "../log";

export interface ProxyOptions {
  /** `host:port` of this instance. */
  address: string;
  /** The header that lists the instances a request has passed through, to detect loops. */
  viaHeader: string;
  /** The connect timeout. */
  connectMs: number;
  /** The read timeout. */
  readMs: number;
  /** Responds to a request that cannot be forwarded. @param wasSent the leader may have received and applied it */
  fail: (response: ServerResponse, problem: string, wasSent: boolean) => void;
  log: Logger;
}

/** Hop-by-hop headers (RFC 9110, 7.6.1). */
const hopByHop = new Set([
  "connection",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

type OnLost = (leader: string) => void;

interface Forwarding {
  leader: string;
  /** The instances that the request has passed through, including this one. */
  via: string;
  onLost: OnLost | undefined;
}

/** Proxies a standby's requests to the leader. */
export class LeaderProxy {
  constructor(private readonly options: ProxyOptions) {}

  /**
   * @param leader `host:port`; undefined while there is no leader
   * @param onLost called instead of `fail` when a read request fails, so that the caller can retry it elsewhere
   */
  handle(request: IncomingMessage, response: ServerResponse, leader: string | undefined, onLost?: OnLost): void {
    const { address, fail } = this.options;
    const via = this.via(request);
    if (via.includes(address)) fail(response, `Detected proxying loop at ${address}`, false);
    else if (leader === undefined || leader === address)
      fail(response, "Could not determine the current leader", false);
    else this.forward(request, response, { leader, via: [...via, address].join(", "), onLost });
  }

  private via(request: IncomingMessage): string[] {
    const text = [request.headers[this.options.viaHeader] ?? []].flat().join(",");
    return text.split(",").flatMap((each) => each.trim() || []);
  }

  private forward(request: IncomingMessage, response: ServerResponse, { leader, via, onLost }: Forwarding): void {
    const { viaHeader, connectMs, readMs, fail, log } = this.options;
    const url = new URL(`http://${leader}`);
    const upstream = open({
      host: url.hostname,
      port: url.port,
      method: request.method,
      path: request.url,
      headers: { ...endToEnd(request.headers), [viaHeader]: via },
    });
    const connecting = setTimeout(() => upstream.destroy(new Error(`no connection within ${connectMs} ms`)), connectMs);
    let wasSent = false;
    const onConnected = () => {
      clearTimeout(connecting);
      wasSent = true;
    };
    upstream.on("socket", (socket) => {
      if (socket.connecting) socket.once("connect", onConnected);
      else onConnected();
    });
    upstream.setTimeout(readMs, () => upstream.destroy(new Error(`no data for ${readMs} ms`)));
    upstream.on("error", (error) => {
      clearTimeout(connecting);
      log.warn({ leader, error: error.message }, "request to the leader failed");
      if (response.headersSent || response.destroyed) response.destroy();
      else if (onLost && isRead(request)) onLost(leader);
      else fail(response, `Could not reach the leader ${leader}: ${error.message}`, wasSent);
    });
    upstream.on("response", (reply) => {
      response.writeHead(reply.statusCode ?? 502, endToEnd(reply.headers));
      // The first event may be a long time coming.
      if (reply.headers["content-type"] === "text/event-stream") response.flushHeaders();
      reply.on("error", () => response.destroy());
      reply.pipe(response);
    });
    response.once("close", () => upstream.destroy());
    request.pipe(upstream);
  }
}

function isRead({ method }: IncomingMessage): boolean {
  return method === "GET" || method === "HEAD";
}

function endToEnd(headers: IncomingMessage["headers"]): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !hopByHop.has(name)));
}
