import { expect, it } from "vitest";
import { appOf, rules } from "../test/sample-app";
import { readGroup, rollbackVersionOf, withPutGroup } from "./group-request";
import { rolesFor } from "./roles";
import { emptyRoot, withSpec } from "./root";

const version = "2024-01-02T03:04:05.678Z";
const root = [appOf({ id: "/g/a", instances: 2 }), appOf({ id: "/g/s/b" }), appOf({ id: "/h/c" })].reduce(
  withSpec,
  emptyRoot(version),
);
const put = (id: string, body: object) => {
  const group = readGroup(body);
  rollbackVersionOf(group);
  return withPutGroup(root, id, group, version, rules);
};

it("a submitted list replaces the stored one, and an omitted list is kept", () => {
  const apps = put("/g", { apps: [{ id: "new", cmd: "x" }] });
  expect([...apps.specs.keys()].sort()).toEqual(["/g/new", "/g/s/b", "/h/c"]);
  const groups = put("/g", { groups: [{ id: "t", apps: [{ id: "d", cmd: "x" }] }] });
  expect([...groups.specs.keys()].sort()).toEqual(["/g/a", "/g/t/d", "/h/c"]);
  expect([...groups.groups.keys()].sort()).toEqual(["/", "/g", "/g/t", "/h"]);
});

it("scaleBy multiplies every app of the group and no other", () => {
  const { specs } = put("/g", { scaleBy: 1.5 });
  expect([...specs.values()].map(({ instances }) => instances)).toEqual([3, 2, 1]);
});

it.each([
  [{ apps: [{ id: "/elsewhere/x", cmd: "x" }] }, "/apps(0)/id"],
  [{ apps: [{ cmd: "x" }] }, "/apps(0)/id"],
  [{ pods: [{}] }, "/pods(0)/id"],
  [{ enforceRole: true, apps: [] }, "/enforceRole"],
  [{ groups: [{ id: "s", enforceRole: true }] }, "/enforceRole"],
  [{ version: "v", scaleBy: 2 }, "/scaleBy"],
  [{ groups: [{ apps: [] }] }, "/groups(0)/id"],
])("rejects %j at %s", (body, path) => {
  expect(() => put("/g", body)).toThrow(
    expect.objectContaining({
      body: expect.objectContaining({ details: expect.arrayContaining([expect.objectContaining({ path })]) }),
    }),
  );
});

it("a top-level group's role is optional for its apps unless enforceRole is set", () => {
  const { groups } = put("/g", { enforceRole: true });
  expect(rolesFor("/g/s/b", groups, "*")).toEqual({ initial: "g", allowed: ["g"] });
  expect(rolesFor("/h/c", groups, "*")).toEqual({ initial: "*", allowed: ["*", "h"] });
  expect(rolesFor("/top", groups, "*")).toEqual({ initial: "*", allowed: ["*"] });
  const created = put("/new", { enforceRole: true, apps: [{ id: "a", cmd: "x" }] });
  expect(created.specs.get("/new/a")?.role).toBe("new");
});

it("a missing group cannot be scaled", () => {
  expect(() => put("/none", { scaleBy: 2 })).toThrow("does not exist");
});

it("an id with thousands of segments does not create thousands of groups", () => {
  expect(put("/a".repeat(3000), {}).groups.size).toBeLessThan(200);
});
