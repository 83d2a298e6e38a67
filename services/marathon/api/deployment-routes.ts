import { empty, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { Leader } from "../leader/leader";
import { deploymentReply, queryFlag } from "./replies";
import { readinessResults } from "./task-view";

/** `/v2/deployments`. */
export function addDeploymentRoutes(router: Router, leaderOf: () => Leader): void {
  router
    .on("GET", "/v2/deployments", () => {
      const leader = leaderOf();
      const readinessOf = (appId: string) => readinessResults(leader, appId);
      return json([...leader.state.deployments.values()].map((deployment) => deployment.describe(readinessOf)));
    })
    .on("DELETE", "/v2/deployments/:id", async ({ params, query }) => {
      const { deployments } = leaderOf();
      const id = params.id ?? "";
      if (queryFlag(query, "force", false)) {
        await deployments.cancel(id);
        return empty(202);
      }
      return deploymentReply(await deployments.rollBack(id));
    });
}
