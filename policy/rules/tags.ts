import { kindFacts } from "../clouds";
import { record, records, texts } from "../resource";
import type { ResourceRule } from "../rule";

const key = "drover.stack";

/** Tags attribute resources to a stack in bills and clean-ups. */
export const tags: ResourceRule = {
  name: "tags",
  description: "Every taggable resource is tagged with its stack.",
  level: "mandatory",
  resource(resource, { environment }) {
    const { name, inputs } = resource;
    const where = kindFacts(resource)?.tags;
    if (!where) return [];
    const given = inputs[where];
    const found =
      record(given)[key] === environment.name ||
      records(given).some(({ label, value }) => label === key && value === environment.name) ||
      texts(given).includes(`${key}=${environment.name}`);
    return found ? [] : [`${name} is not tagged with its stack: it needs ${key} = ${environment.name} in its ${where}`];
  },
};
