import { patternProblem } from "../../framework/matches-whole";
import type { Constraint } from "../types";

/** Operators of constraints, in the order of upstream's message. */
export const operators = ["UNIQUE", "CLUSTER", "GROUP_BY", "LIKE", "MAX_PER", "UNLIKE", "IS"] as const;

type Operator = (typeof operators)[number];

/** Validates a submitted `[field, operator, value?]`. @returns the error message, if any */
export function constraintProblem(given: readonly string[]): string | undefined {
  if (given.length < 2 || given.length > 3) return "Each constraint must have either 2 or 3 fields";
  const [field = "", name = "", value] = given;
  if (field === "") return "illegal constraint specification";
  const operator = operators.find((each) => each === name.toUpperCase());
  if (operator === undefined) {
    return "operator must be one of the following UNIQUE, CLUSTER, GROUP_BY, LIKE, MAX_PER, UNLIKE or IS";
  }
  return valueProblem(operator, constraintOf(field, operator, value)[2]);
}

/** An empty value means none, except as a pattern. */
export function constraintOf(field: string, operator: Operator, value: string | undefined): Constraint {
  const isPattern = operator === "LIKE" || operator === "UNLIKE";
  return value === undefined || (value === "" && !isPattern) ? [field, operator] : [field, operator, value];
}

function valueProblem(operator: Operator, value: string | undefined): string | undefined {
  switch (operator) {
    case "UNIQUE":
      return value === undefined ? undefined : "UNIQUE does not accept a value";
    case "CLUSTER":
      return undefined;
    case "GROUP_BY":
      return value === undefined || isWholeNumber(value)
        ? undefined
        : "GROUP BY must define an integer value or else no value at all";
    case "MAX_PER":
      return value !== undefined && isWholeNumber(value) ? undefined : "MAX_PER requires an integer value";
    case "LIKE":
    case "UNLIKE":
      if (value === undefined) return "LIKE and UNLIKE require a non-empty, regular expression value";
      return patternProblem(value);
    case "IS":
      return /^[a-zA-Z0-9_/.-]*$/.test(value ?? "")
        ? undefined
        : "IS only supports Mesos text and float values (see http://mesos.apache.org/documentation/latest/attributes-resources/)";
  }
}

/** Whether Java can parse the text as an `int`. */
function isWholeNumber(text: string): boolean {
  return /^[+-]?\d+$/.test(text) && (Number(text) | 0) === Number(text);
}
