import type { Router } from "@drover/lib/http/router";
import type { AppTraffic } from "@drover/lib/marathon/app-traffic";
import { Poller } from "../live/poller";
import { trafficRate } from "../live/traffic-rate";
import { httpRequest } from "../service-client";
import { EventStream } from "./event-stream";

const everyMs = 1_000;

/** Adds the stream of an app's request rate, summed over the ingress proxies. @param edges their route controllers */
export function addTrafficRoutes(router: Router, edges: readonly string[]): void {
  const read = async (app: string): Promise<Map<string, AppTraffic>> => {
    const path = `/traffic/${app.split("/").map(encodeURIComponent).join("/")}`;
    const responses = await Promise.all(
      edges.map(async (edge) => {
        const response = await httpRequest(new URL(path, edge)).catch(() => undefined);
        return response?.status === 200 ? ([[edge, JSON.parse(response.body)]] as const) : [];
      }),
    );
    return new Map(responses.flat());
  };
  router.on("GET", "/api/traffic/*id", ({ params: { id = "" }, response }) => {
    const stream = new EventStream(response);
    let last = { traffic: new Map<string, AppTraffic>(), at: 0 };
    const poller = new Poller(async () => {
      const next = { traffic: await read(id), at: Date.now() };
      if (last.traffic.size > 0)
        stream.send(JSON.stringify(trafficRate(last.traffic, next.traffic, (next.at - last.at) / 1000)));
      last = next;
    }, everyMs);
    stream.closed.addEventListener("abort", () => poller.end());
    return undefined;
  });
}
