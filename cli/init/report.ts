import { costOf } from "../../policy/cost/estimate";
import { priceBasis } from "../../policy/cost/prices";
import type { Environment } from "../../stacks/environment";
import { accountOf } from "./clouds";

/** The estimated monthly cost, line by line. */
export function renderCost(environment: Environment): string {
  const { total, lines, unpriced } = costOf(
    accountOf(environment)?.billed(environment) ?? [],
    environment.policy.prices,
  );
  const line = (label: string, monthly: number) => `  ${monthly.toFixed(2).padStart(10)}  ${label}\n`;
  return [
    "Estimated cost in USD a month, without traffic and discounts:\n",
    ...lines.map(({ what, count, monthly }) => line(`${count} x ${what}`, monthly)),
    line("total", total),
    `  The prices are ${priceBasis}. Set your own in drover:policy.prices.\n`,
    ...(unpriced.length > 0 ? [`  Not included (no price): ${unpriced.join(", ")}\n`] : []),
  ].join("");
}
