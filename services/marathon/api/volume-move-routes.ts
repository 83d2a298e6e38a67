import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { checkShape, parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import * as z from "zod";
import type { Leader } from "../leader/leader";

/** They are stored with the instance, in one ZooKeeper node. */
const hosts = z.array(z.string().max(253)).max(2_000);

const beginSchema = z.object({ instanceId: z.string(), hosts });
const renewSchema = z.object({ hosts: hosts.optional(), stop: z.boolean().optional() });
const commitSchema = z.object({ taskId: z.string() });

/** `/v2/volume-moves`: Marathon's part in moving persistent volumes to another agent. The client copies the data. */
export function addVolumeMoveRoutes(router: Router, leaderOf: () => Leader): void {
  router
    .on("POST", "/v2/volume-moves", async ({ body }) => {
      const request = checkShape(beginSchema, parseJsonBody(await body()));
      return json({ move: await leaderOf().moves.begin(request.instanceId, request.hosts) }, 201);
    })
    .on("PUT", "/v2/volume-moves/:id", async ({ params: { id = "" }, body }) => {
      const change = checkShape(renewSchema, parseJsonBody(await body()));
      return json({ move: await leaderOf().moves.renew(id, change) });
    })
    .on("POST", "/v2/volume-moves/:id/commit", async ({ params: { id = "" }, body }) => {
      const { taskId } = checkShape(commitSchema, parseJsonBody(await body()));
      await leaderOf().moves.commit(id, taskId);
      return json({ instanceId: id });
    })
    .on("DELETE", "/v2/volume-moves/:id", async ({ params: { id = "" } }) => {
      await leaderOf().moves.cancel(id);
      return json({});
    });
}
