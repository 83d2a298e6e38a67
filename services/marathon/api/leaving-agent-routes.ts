import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { Leader } from "../leader/leader";

/** `PUT /v2/leaving-agents/{id}`: drains an agent for a few seconds, and lists the apps and pods that can still move. */
export function addLeavingAgentRoutes(router: Router, leaderOf: () => Leader): void {
  router.on("PUT", "/v2/leaving-agents/:id", ({ params }) => {
    const { leaving, instances, controller } = leaderOf();
    const agentId = params.id ?? "";
    leaving.add(agentId);
    controller.advanceSoon();
    const remaining = instances.all().filter((each) => each.agentId === agentId && leaving.mustMove(each));
    return json({ apps: [...new Set(remaining.map(({ appId }) => appId))].sort() });
  });
}
