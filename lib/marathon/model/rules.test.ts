import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { dependencyLevels } from "../../dependency-levels";
import { appOf } from "../test/sample-app";
import { withVersion } from "./app-change";
import { completeApp } from "./app-definition";
import { migrateNetworking } from "./app-networking";
import { appSchema } from "./app-schema";
import { dependenciesOf } from "./dependencies";
import { parseLabelSelector } from "./label-selector";
import {
  absoluteId,
  ancestorsOf,
  appIdProblems,
  commonGroup,
  isPath,
  isWithin,
  mesosName,
  parentOf,
  underscored,
} from "./path-id";
import { appPorts } from "./ports";
import { emptyRoot, withoutGroup, withSpec } from "./root";
import { rootProblems } from "./root-validation";
import { assignServicePorts } from "./service-ports";
import { VersionClock } from "./timestamp";

const version = "2024-01-02T03:04:05.678Z";

describe("ids", () => {
  it.each([
    ["a", "/", "/a"],
    ["a/b", "/g", "/g/a/b"],
    ["/a//b/", "/g", "/a/b"],
    ["../b", "/g/h", "/g/b"],
  ])("%s in %s is %s", (id, base, absolute) => expect(absoluteId(id, base)).toBe(absolute));

  it("convert to Mesos names and resolve their ancestors", () => {
    expect(mesosName("/prod/web")).toBe("web.prod");
    expect(underscored("/prod/web")).toBe("prod_web");
    expect([parentOf("/a/b"), parentOf("/a"), ancestorsOf("/a/b")]).toEqual(["/a", "/", ["/", "/a"]]);
    expect([["/a/b/c", "/a/d"], ["/a/b"], ["/a", "/b"], []].map(commonGroup)).toEqual(["/a", "/a", "/", "/"]);
    expect([isWithin("/ab", "/a"), isWithin("/a/b", "/a"), isWithin("/x", "/")]).toEqual([false, true, true]);
  });

  it.each(["/a", "/a-b/c.d", "/1", "/a/b/c"])("%s is valid", (id) => expect(appIdProblems(id)).toEqual([]));
  it.each(["/", "/A", "/a_b", "/-a", "/a-", "/a/restart", "/a b", "/ä"])("%s is invalid", (id) =>
    expect(appIdProblems(id)).toHaveLength(1),
  );
});

it("validates a very long id without backtracking", () => {
  const long = "x".repeat(1_000_000);
  expect([isPath(long), isPath(`${long}_`), isPath("../a.b/c-d/"), isPath("a..b"), isPath("a-")]).toEqual([
    ...[true, false, true, false, false],
  ]);
});

describe("label selectors", () => {
  const labels = { tier: "web", env: "prod", empty: "" };
  it.each([
    ["tier==web", true],
    ["tier != web", false],
    ["none!=x", false],
    ["tier in (web,db), env==prod", true],
    ["tier notin (web, db)", false],
    ["none notin (a)", false],
    ["empty", true],
    ["none", false],
  ])("%s: %s", (selector, fits) => expect(parseLabelSelector(selector)(labels)).toBe(fits));
  it.each(["", "a=b", "a in b", "a in (b", "a==b==c"])("rejects %j", (selector) =>
    expect(() => parseLabelSelector(selector)).toThrow("Can not parse label selector"),
  );
});

it("assigned service ports are unique and stable, and explicit ones are kept", () => {
  const ports = fc.array(fc.constantFrom(0, 0, 0, 101, 102), { maxLength: 3 });
  fc.assert(
    fc.property(fc.array(ports, { maxLength: 5 }), fc.array(ports, { maxLength: 5 }), (before, now) => {
      const apps = (lists: number[][]) =>
        lists.map((list, index) =>
          appOf({ id: `/a${index}`, portDefinitions: [...new Set(list)].map((port) => ({ port })) }),
        );
      const range = { first: 100, last: 200 };
      const old = assignServicePorts(apps(before), new Map(), range);
      const wanted = apps(now);
      const assigned = assignServicePorts(wanted, new Map(old.map((app) => [app.id, app])), range);
      const given = new Set(wanted.flatMap((app) => appPorts(app).map((port) => port.servicePort)).filter(Boolean));
      const all = assigned.flatMap((app) => appPorts(app).map((port) => port.servicePort));
      const dynamic = all.filter((port) => !given.has(port));
      expect(all.every((port) => port >= 100 && port <= 200)).toBe(true);
      expect(new Set(dynamic).size).toBe(dynamic.length);
      const again = assignServicePorts(apps(now), new Map(assigned.map((app) => [app.id, app])), range);
      expect(again).toEqual(assigned);
    }),
  );
});

it("an exhausted service port range is named in the error", () => {
  expect(() => assignServicePorts([appOf({}), appOf({ id: "/b" })], new Map(), { first: 1, last: 1 })).toThrow(
    "no service port is free from 1 to 1",
  );
});

describe("versions", () => {
  it("scaling keeps the configuration version", () => {
    const app = appOf({ instances: 1 });
    const { version: _version, ...bare } = app;
    expect(withVersion(bare, app, "2025-01-01T00:00:00.000Z")).toBe(app);
    const scaled = withVersion({ ...bare, instances: 2 }, app, "2025-01-01T00:00:00.000Z");
    expect(scaled.versionInfo).toEqual({ lastScalingAt: "2025-01-01T00:00:00.000Z", lastConfigChangeAt: version });
    const relabelled = withVersion({ ...bare, labels: { a: "b" } }, scaled, "2026-01-01T00:00:00.000Z");
    expect(relabelled.versionInfo?.lastConfigChangeAt).toBe("2026-01-01T00:00:00.000Z");
  });

  it("increase even when the clock goes backwards", () => {
    const times = [5, 5, 3, 20];
    const clock = new VersionClock(() => times.shift() ?? 0);
    const given = [clock.next(), clock.next(), clock.next(), clock.next()];
    expect(given).toEqual([...new Set(given)].sort());
    clock.observe("2030-01-01T00:00:00.000Z");
    expect(clock.next() > "2030-01-01T00:00:00.000Z").toBe(true);
  });
});

describe("groups", () => {
  const root = [
    appOf({ id: "/g/db" }),
    appOf({ id: "/g/web", dependencies: ["db"] }),
    appOf({ id: "/front", dependencies: ["/g"] }),
  ].reduce(withSpec, emptyRoot(version));

  it("dependencies on apps and groups determine the order", () => {
    expect(dependencyLevels(dependenciesOf(root, [...root.specs.keys()])).levels).toEqual([
      ["/g/db"],
      ["/g/web"],
      ["/front"],
    ]);
    expect(rootProblems(root)).toEqual([]);
  });

  it("dependency cycles and ids shared by an app and a group are rejected", () => {
    const cyclic = withSpec(root, appOf({ id: "/g/db", dependencies: ["web"] }));
    expect(rootProblems(cyclic)).toEqual([{ path: "/", errors: [expect.stringContaining("cyclic")] }]);
    const both = withSpec(root, appOf({ id: "/g" }));
    expect(rootProblems(both)[0]?.errors[0]).toContain("/g is both");
  });

  it("removing a group removes its contents but never the root group", () => {
    const group = { id: "/g/sub", dependencies: [], version };
    const rest = withoutGroup({ ...root, groups: new Map(root.groups).set(group.id, group) }, "/g");
    expect([...rest.specs.keys()]).toEqual(["/front"]);
    expect([...rest.groups.keys()]).toEqual(["/"]);
    expect([...withoutGroup(root, "/").groups.keys()]).toEqual(["/"]);
  });
});

it("does not restart an app whose COMMAND check was stored without ipProtocol", () => {
  const healthChecks = [{ protocol: "COMMAND", command: { value: "true" } }];
  const app = completeApp("/a", migrateNetworking(appSchema.parse({ cmd: "a", healthChecks })), { role: "*" });
  const stored = { ...app, version: "1", healthChecks: app.healthChecks.map(({ ipProtocol: _, ...check }) => check) };
  expect(withVersion(app, stored, "2")).toBe(stored);
});
