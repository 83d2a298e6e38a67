import { machines } from "../model/machine";
import type { StackRule } from "../rule";

export const backups: StackRule = {
  name: "backups",
  description: "Production has scheduled backups.",
  level: "advisory",
  stack(resources, { environment }) {
    const [first] = machines(resources, environment);
    if (!first || environment.purpose !== "production" || environment.backup) return [];
    return [{ urn: first.resource.urn, message: "production has no scheduled backups: set drover:backup" }];
  },
};
