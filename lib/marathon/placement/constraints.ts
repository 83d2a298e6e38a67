import { matchesWhole } from "../../framework/matches-whole";
import type { AgentProperties } from "../model/instance";
import type { Constraint } from "../types";
import { fieldText } from "./attribute-text";

/**
 * Whether another task may be placed on an agent.
 * @param placed the agents of the app's other tasks with the same configuration
 */
export function satisfiesConstraint(
  constraint: Constraint,
  agent: AgentProperties,
  placed: readonly AgentProperties[],
): boolean {
  const [field, operator, wanted] = constraint;
  const value = fieldText(agent, field);
  if (value === undefined) return operator === "UNLIKE";
  const values = placed.map((each) => fieldText(each, field));
  const sameValueCount = values.filter((each) => each === value).length;
  switch (operator) {
    case "UNIQUE":
      return sameValueCount === 0;
    case "CLUSTER":
      return wanted === undefined ? sameValueCount === values.length : value === wanted;
    case "MAX_PER":
      return sameValueCount < Number(wanted);
    case "GROUP_BY":
      return keepsEven(values, sameValueCount, Number(wanted ?? 1));
    case "LIKE":
      return matchesWhole(value, wanted);
    case "UNLIKE":
      return !matchesWhole(value, wanted);
    case "IS":
      return value === wanted;
  }
}

/** Allows a value with the fewest tasks, or any value when all counts are equal. */
function keepsEven(values: (string | undefined)[], sameValueCount: number, expectedGroups: number): boolean {
  const counts = new Map<string | undefined, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const seen = [...counts.values()];
  const most = Math.max(0, ...seen);
  const least = counts.size < expectedGroups ? 0 : Math.min(...seen);
  return sameValueCount <= least || least === most;
}
