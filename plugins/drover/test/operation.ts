import type { Operation } from "../../../operations/operation";
import { environmentOf } from "../../../stacks/environment";

/** The run `pulumi up` of a stack named `test` on Docker, with core machines ops1, ops2, … and two slaves. */
export function updateOf(coreSize = 3, policy: object = {}): Operation & { kind: "update" } {
  const core = Object.fromEntries(Array.from({ length: coreSize }, (_, i) => [`ops${i + 1}`, { id: i + 1 }]));
  const environment = environmentOf("test", {
    "drover:cloud": "docker",
    "drover:slaves": "2",
    "drover:domain": "test.drover.localhost",
    "drover:core": JSON.stringify(core),
    "drover:network": JSON.stringify({ subnet: "10.0.0.0/24" }),
    "drover:policy": JSON.stringify(policy),
  });
  return { kind: "update", environment };
}

/** The same run, with gates that refuse at once. */
export function withoutWaiting(update: Operation & { kind: "update" }): Operation & { kind: "update" } {
  return { ...update, environment: { ...update.environment, gateTimeoutSeconds: 0 } };
}
