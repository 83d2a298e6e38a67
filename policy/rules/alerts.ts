import { machines } from "../model/machine";
import type { StackRule } from "../rule";

export const alerts: StackRule = {
  name: "alerts",
  description: "Production has monitoring, and a receiver for its alerts.",
  level: "advisory",
  stack(resources, { environment }) {
    const [first] = machines(resources, environment);
    const { purpose, monitoring, alerts: receivers } = environment;
    if (!first || purpose !== "production" || (monitoring && (receivers.webhook || receivers.email))) return [];
    const missing = monitoring ? "drover:alerts.webhook or drover:alerts.email" : "drover:monitoring";
    return [{ urn: first.resource.urn, message: `production sends no alerts: set ${missing}` }];
  },
};
