import { kindFacts } from "../clouds";
import { record, text } from "../resource";
import type { ResourceRule } from "../rule";

const hostName = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** A name that the cloud rejects would stop an update halfway. */
export const names: ResourceRule = {
  name: "names",
  description: "Every name is one that its cloud accepts.",
  level: "mandatory",
  resource(resource) {
    const { name, inputs } = resource;
    const limit = kindFacts(resource)?.name;
    const given = limit && text(inputs[limit.key]);
    const computer = text(record(inputs.osProfile).computerName);
    return [
      ...(limit && given !== undefined && !limit.pattern.test(given)
        ? [`the name ${JSON.stringify(given)} of ${name} is invalid; it must be ${limit.allowed}`]
        : []),
      ...(computer !== undefined && !hostName.test(computer)
        ? [
            `the computer name ${JSON.stringify(computer)} of ${name} is invalid; it must be a host name, at most 63 characters`,
          ]
        : []),
    ];
  },
};
