import type { Router } from "@drover/lib/http/router";
import type { RouteProblems } from "../live/route-problems";
import { EventStream } from "./event-stream";

/** Adds the stream of an app's routing errors. Each message is the complete list. */
export function addProblemRoutes(router: Router, problems: RouteProblems): void {
  router.on("GET", "/api/route-problems/*id", ({ params: { id }, response }) => {
    const stream = new EventStream(response);
    const unsubscribe = problems.listen((all) =>
      stream.send(JSON.stringify(all.filter(({ appId }) => appId === `/${id}`).map(({ message }) => message))),
    );
    stream.closed.addEventListener("abort", unsubscribe);
    return undefined;
  });
}
