import { expect, it } from "vitest";
import { containersOf } from "../../policy/model/container";
import { fromState } from "../../policy/resource";
import { environmentFrom } from "../engine/support/environment";
import { build, configs, shipped } from "./program";

// The rules find containers by parsing units, and would pass silently if they found none.
it.each([
  ["secure", "slave-000"],
  ["azure", "pool-slave"],
])("the policies see every container of a slave in %s", async (stack, slave) => {
  const { type = "", name, inputs } = configs(await build(stack)).get(slave) ?? {};
  const resource = fromState({ type, urn: `urn:pulumi:${stack}::drover::${type}::${name}`, inputs });
  expect(containersOf(resource, environmentFrom(stack, shipped(stack)))).toMatchObject(
    ["volumes", "edge", "haproxy"].map((service) => ({
      name: service,
      image: expect.stringContaining(`drover/${service}:`),
      boundedLogs: true,
      readOnly: true,
    })),
  );
});
