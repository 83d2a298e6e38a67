import { expect, it } from "vitest";
import { type Agent, slaveRow } from "../../services/console/live/slaves-watch";
import { mesosAttributes } from "../machines/agent";

it.each<Record<string, string>>([{}, { machine: "large" }])(
  "metrics name a slave by its host name with %j",
  (given) => {
    const text = mesosAttributes({
      role: "slave",
      hostname: "slave-000",
      address: "10.0.0.20",
      zone: "a",
      attributes: given,
    });
    const attributes = Object.fromEntries(text.split(";").map((pair) => pair.split(":")));
    expect(attributes).toMatchObject(given);
    expect(slaveRow({ attributes, resources: {}, used_resources: {} } as Agent).name).toBe("slave-000");
  },
);
