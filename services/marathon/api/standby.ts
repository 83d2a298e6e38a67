import type { ServerResponse } from "node:http";
import { LeaderProxy } from "@drover/lib/framework/leader-proxy";
import type { Logger } from "@drover/lib/log";
import type { Settings } from "../settings";

/** Proxies a standby's requests to the leader, and redirects event streams. */
export class Standby {
  private readonly proxy: LeaderProxy;

  /** @param address `host:port` of this instance */
  constructor(address: string, settings: Settings, log: Logger) {
    this.proxy = new LeaderProxy({
      address,
      viaHeader: "x-marathon-via",
      connectMs: settings.leader_proxy_connection_timeout,
      readMs: settings.leader_proxy_read_timeout,
      // 502 tells the client that it can safely retry on another instance.
      fail: (response, problem, wasSent) => fail(response, wasSent ? 504 : 502, problem),
      log,
    });
  }

  /** As {@link LeaderProxy.handle}. */
  handle: LeaderProxy["handle"] = (request, response, leader, onLost) => {
    const path = (request.url ?? "/").split("?")[0];
    const isRead = request.method === "GET";
    if (leader === undefined && path === "/v2/leader" && isRead) fail(response, 404, "There is no leader");
    else if (leader !== undefined && path === "/v2/events" && isRead)
      response.writeHead(302, { Location: `http://${leader}${request.url}`, "Content-Length": 0 }).end();
    else this.proxy.handle(request, response, leader, onLost);
  };
}

function fail(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify({ message }));
}
