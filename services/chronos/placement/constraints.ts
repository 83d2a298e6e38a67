import type { Constraint } from "@drover/lib/chronos/model/job";
import { matchesWhole } from "@drover/lib/framework/matches-whole";
import type { Attribute, Offer } from "@drover/lib/mesos/types";

/** Whether an offer satisfies a constraint. `hostname` is the agent's host name, unless it has such an attribute. */
export function satisfiesConstraint([name, operator, wanted]: Constraint, offer: Offer): boolean {
  const own: Attribute = { name: "hostname", type: "TEXT", text: { value: offer.hostname } };
  const attributes = [...(offer.attributes ?? []), own].filter((attribute) => attribute.name === name);
  const [attribute] = attributes;
  if (attribute === undefined || attribute.type === "RANGES") return false;
  switch (operator) {
    case "EQUALS":
      return attributes.some(({ text }) => text?.value === wanted);
    case "LIKE":
      return matches(attribute, wanted);
    case "UNLIKE":
      return !matches(attribute, wanted);
  }
}

function matches({ text, scalar, set }: Attribute, source: string): boolean {
  if (set) return set.item.some((item) => matchesWhole(item, source));
  return matchesWhole(scalar ? decimal(scalar.value) : (text?.value ?? ""), source);
}

/** Java prints doubles with a fraction: `8.0`. */
export function decimal(value: number): string {
  return Number.isInteger(value) ? value.toFixed(1) : String(value);
}
