import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { expect, it } from "vitest";
import { type MoveRequest, selectInstances } from "./move-volumes";

const all = [
  ["db1", "/shop/db", "a", "in-use"],
  ["db2", "/shop/db", "b", "idle"],
  ["cache", "/cache", "a", "in-use"],
  ["old", "/old", "a", "unknown"],
  ["queue1", "/queue", "c", "moved"],
  ["queue2", "/queue", "b", "idle"],
].map(([instanceId, appId, host, status]) => ({ instanceId, appId, host, status }) as InstanceVolumes);
const select = (request: MoveRequest) => selectInstances(all, request).map(({ instanceId }) => instanceId);

it.each<[string, MoveRequest, string[]]>([
  ["an app's volume", { name: "cache" }, ["cache"]],
  ["one instance", { name: "db2" }, ["db2"]],
  ["an app's volumes on one slave", { name: "shop/db", from: "a" }, ["db1"]],
  ["only those that are not on the target yet", { name: "shop/db", to: "b" }, ["db1"]],
  ["a slave's volumes, except orphaned ones", { from: "a" }, ["db1", "cache"]],
  ["only the unfinished move when the command is repeated", { name: "queue" }, ["queue1"]],
  ["a move back before the unfinished one", { name: "queue", to: "c" }, ["queue2", "queue1"]],
])("selects %s", (_, request, expected) => {
  expect(select(request)).toEqual(expected);
});

it("rejects an unknown name, and an app on several slaves", () => {
  expect(() => select({ name: "cach" })).toThrow("did you mean cache?");
  expect(() => select({ name: "shop/db" })).toThrow("Choose one with --from");
});
