import { expect, it } from "vitest";
import { fromState } from "../../policy/resource";
import type { ResourceRule } from "../../policy/rule";
import { StackReview } from "../../policy/stack-review";
import { settingsType } from "../../stacks/cluster-resources";

const resource = (types: string, name: string, inputs = {}) =>
  fromState({ type: types.split("$").at(-1) ?? "", urn: `urn:pulumi:dev::p::${types}::${name}`, inputs });
const settings = (prefix: string, environment: string, config: object) =>
  resource(settingsType, `${prefix}settings`, { environment, prefixes: [prefix], config, overridden: [] });
const network = (prefix: string) => resource("drover:index:Cluster$docker:index/network:Network", `${prefix}network`);
const review = () => new StackReview("dev", { "drover:policy": '{"deleteData":["volume:a"]}' }, Promise.resolve([]));

it("fails a cluster whose settings are missing or invalid, but not the program's own resources", () => {
  const stack = review();
  expect(stack.register(network("shop/"))).toMatchObject([
    { level: "mandatory", message: expect.stringContaining("no cluster with recorded settings") },
  ]);
  expect(stack.register(settings("blog/", "dev", { "drover:future": "1" }))).toMatchObject([
    { level: "mandatory", message: expect.stringContaining("drover:future") },
  ]);
  expect(stack.register(network("blog/"))).toHaveLength(1);
  expect(stack.register(resource("docker:index/network:Network", "mine"))).toEqual([]);
});

it("gives the stack's permission to delete data to the main cluster only", async () => {
  const stack = review();
  stack.register(settings("shop/", "dev", {}));
  stack.register(settings("blog/", "dev-blog", {}));
  const rule: ResourceRule = {
    name: "echo",
    description: "",
    level: "advisory",
    resource: (_, { environment }) => [...environment.policy.deleteData],
  };
  expect(await stack.resource(rule, network("shop/"))).toMatchObject([{ message: "volume:a" }]);
  expect(await stack.resource(rule, network("blog/"))).toEqual([]);
});
