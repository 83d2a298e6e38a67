import { appOf } from "@drover/lib/marathon/test/sample-app";
import type { Offer } from "@drover/lib/mesos/types";
import { expect, it } from "vitest";
import { LaunchQueue } from "./launch-queue";

const offer = { agent_id: { value: "s" } } as Offer;

it("offer statistics reset on a configuration change, but not on scaling", () => {
  const queue = new LaunchQueue();
  const unusedOffers = () => queue.describe(0)[0]?.processedOffersSummary.unusedOffersCount;
  const app = appOf({ cpus: 99 });
  queue.setPending(app, 1);
  queue.rejected(app, "InsufficientCpus", offer);
  const version = "2025-01-01T00:00:00.000Z";
  queue.setPending({ ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: app.version } }, 2);
  expect(unusedOffers()).toBe(1);
  queue.setPending(appOf({}, version), 1);
  expect(unusedOffers()).toBe(0);
});
