import type { Environment } from "../../stacks/environment";
import { modelOf } from "../clouds";
import { type Billed, costOf } from "../cost/estimate";
import { priceBasis } from "../cost/prices";
import { machineOf } from "../model/machine";
import type { Resource } from "../resource";
import type { StackRule } from "../rule";

export const budget: StackRule = {
  name: "budget",
  description: "The estimated cost of everything is within the environment's budget.",
  level: "mandatory",
  stack(resources, { environment }) {
    const { monthlyBudget, prices } = environment.policy;
    if (monthlyBudget === undefined) return [];
    const { total, unpriced } = costOf(billed(resources, environment), prices);
    const messages = [
      ...(total > monthlyBudget
        ? [
            `the estimated cost of ${total.toFixed(0)} USD a month is above the budget of ${monthlyBudget} (drover:policy.monthlyBudget, prices: ${priceBasis})`,
          ]
        : []),
      ...(unpriced.length > 0
        ? [
            `no price for ${unpriced.join(", ")}: set drover:policy.prices, in US dollars a month, or there is no estimate`,
          ]
        : []),
    ];
    return messages.map((message) => ({ urn: "", message }));
  },
};

/** A cluster's billed items. Spot machines count at the regular price, because theirs varies. */
function billed(resources: readonly Resource[], environment: Environment): Billed[] {
  return resources.flatMap((resource) => {
    const { size, count = 0 } = machineOf(resource, environment) ?? {};
    return [...(size === undefined ? [] : [{ what: size, count }]), ...(modelOf(resource)?.billed(resource) ?? [])];
  });
}
