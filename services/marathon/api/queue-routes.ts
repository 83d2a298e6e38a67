import { empty, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { unknown } from "@drover/lib/marathon/model/api-error";
import { definitionView, podView } from "@drover/lib/marathon/model/definition-view";
import { isPod } from "@drover/lib/marathon/model/run-spec";
import type { VolumeHolder } from "@drover/lib/marathon/types";
import type { Attribute, Resource } from "@drover/lib/mesos/types";
import type { QueueItem, UnusedOffer } from "../leader/launch-queue";
import type { Leader } from "../leader/leader";
import { pathAppId } from "./app-routes";

/** `/v2/queue`: the pending launches, and why they are waiting. */
export function addQueueRoutes(router: Router, leaderOf: () => Leader): void {
  router
    .on("GET", "/v2/queue", ({ query }) =>
      json({ queue: queueView(leaderOf(), query.getAll("embed").includes("lastUnusedOffers")) }),
    )
    .on("DELETE", "/v2/queue/*id/delay", (context) => {
      const { queue, controller } = leaderOf();
      const id = pathAppId(context);
      if (!queue.has(id)) throw unknown(`Application ${id} not found in tasks queue.`);
      queue.rateLimiter.reset(id);
      controller.advanceSoon();
      return empty(204);
    });
}

export function queueView({ queue, volumeLocks }: Leader, withOffers = false): object[] {
  return queue.describe(Date.now()).map((item) => itemView(item, volumeLocks.holderFor(item.app), withOffers));
}

/** The Python client fails on unknown top-level fields, so the role is left out and the volume is part of the summary. */
function itemView(
  { app: spec, lastUnusedOffers, ...rest }: QueueItem,
  holder: VolumeHolder | undefined,
  withOffers: boolean,
) {
  return {
    ...(isPod(spec) ? { pod: podView(spec) } : { app: definitionView(spec) }),
    ...rest,
    processedOffersSummary: { ...rest.processedOffersSummary, ...(holder ? { waitingForVolume: holder } : {}) },
    ...(withOffers ? { lastUnusedOffers: lastUnusedOffers.map(unusedOfferView) } : {}),
  };
}

/** A rejected offer in `GET /v2/queue?embed=lastUnusedOffers`. */
function unusedOfferView({ offer, reason, timestamp }: UnusedOffer) {
  const { id, hostname, agent_id, resources, attributes = [] } = offer;
  return {
    offer: {
      id: id.value,
      hostname,
      agentId: agent_id.value,
      resources: resources.map(resourceView),
      attributes: attributes.map(valueView),
    },
    reason: [reason],
    timestamp,
  };
}

function resourceView(resource: Resource) {
  return { ...valueView(resource), role: resource.reservations?.at(-1)?.role ?? resource.role ?? "*" };
}

function valueView({ name, scalar, ranges, set, ...rest }: Resource | Attribute) {
  const text = "text" in rest ? rest.text?.value : undefined;
  return {
    name,
    ...(text === undefined ? {} : { text }),
    ...(scalar ? { scalar: scalar.value } : {}),
    ...(ranges ? { ranges: ranges.range } : {}),
    ...(set ? { set: set.item } : {}),
  };
}
