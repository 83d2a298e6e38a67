import type { ServerResponse } from "node:http";
import { LeaderProxy, type ProxyOptions } from "@drover/lib/framework/leader-proxy";
import type { Logger } from "@drover/lib/log";
import type { Settings } from "../settings";

/** An event stream has a blank line every 10 s, which is also the default read timeout. */
const streamIdleMs = 25_000;

/**
 * Proxies a standby's requests to the leader. Event streams are redirected as upstream does, unless the client came
 * through a proxy: it cannot reach the leader's own address then.
 */
export class Standby {
  private readonly proxy: LeaderProxy;
  private readonly streamProxy: LeaderProxy;

  /** @param address `host:port` of this instance */
  constructor(address: string, settings: Settings, log: Logger) {
    const options: ProxyOptions = {
      address,
      viaHeader: "x-marathon-via",
      connectMs: settings.leader_proxy_connection_timeout,
      readMs: settings.leader_proxy_read_timeout,
      // 502 tells the client that it can safely retry on another instance.
      fail: (response, problem, wasSent) => fail(response, wasSent ? 504 : 502, problem),
      log,
    };
    this.proxy = new LeaderProxy(options);
    this.streamProxy = new LeaderProxy({ ...options, readMs: Math.max(options.readMs, streamIdleMs) });
  }

  /** As {@link LeaderProxy.handle}. */
  handle: LeaderProxy["handle"] = (request, response, leader, onLost) => {
    const path = (request.url ?? "/").split("?")[0];
    const isRead = request.method === "GET";
    if (leader === undefined && path === "/v2/leader" && isRead) fail(response, 404, "There is no leader");
    else if (leader === undefined || path !== "/v2/events" || !isRead)
      this.proxy.handle(request, response, leader, onLost);
    else if (request.headers["x-forwarded-for"] !== undefined)
      this.streamProxy.handle(request, response, leader, onLost);
    else response.writeHead(302, { Location: `http://${leader}${request.url}`, "Content-Length": 0 }).end();
  };
}

function fail(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify({ message }));
}
