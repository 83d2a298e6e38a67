import type { RollingPlan } from "../../../operations/drain/rolling-update";
import type { ResourceHandler } from "../server/resource";

/** Only records the plan. Drains take it from the run's configuration, because `--target` skips this resource. */
export const rollingUpdate: ResourceHandler<RollingPlan, object> = {
  changed: () => false,
  create: async () => ({}),
  update: async () => ({}),
};
