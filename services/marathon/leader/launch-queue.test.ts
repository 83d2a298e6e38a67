import { appOf } from "@drover/lib/marathon/test/sample-app";
import type { Offer } from "@drover/lib/mesos/types";
import { expect, test } from "vitest";
import { LaunchQueue } from "./launch-queue";

const offer = { agent_id: { value: "s" } } as Offer;

test("what hindered an app is forgotten with its configuration, not with its size", () => {
  const queue = new LaunchQueue();
  const refused = () => queue.describe(0)[0]?.processedOffersSummary.unusedOffersCount;
  const app = appOf({ cpus: 99 });
  queue.want(app, 1);
  queue.rejected(app.id, "InsufficientCpus", offer);
  const version = "2025-01-01T00:00:00.000Z";
  queue.want({ ...app, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: app.version } }, 2);
  expect(refused()).toBe(1);
  queue.want(appOf({}, version), 1);
  expect(refused()).toBe(0);
});
