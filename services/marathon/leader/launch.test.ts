import { ApiError } from "@drover/lib/marathon/model/api-error";
import { completeApp } from "@drover/lib/marathon/model/app-definition";
import { readNewApp } from "@drover/lib/marathon/model/app-request";
import { appSchema } from "@drover/lib/marathon/model/app-schema";
import { prepareChange } from "@drover/lib/marathon/model/change-preparation";
import { readPod } from "@drover/lib/marathon/model/pod-request";
import { podSchema } from "@drover/lib/marathon/model/pod-schema";
import { emptyRoot } from "@drover/lib/marathon/model/root";
import type { RunSpec, Unversioned } from "@drover/lib/marathon/model/run-spec";
import { rules } from "@drover/lib/marathon/test/sample-app";
import type { Offer } from "@drover/lib/mesos/types";
import { almostValid } from "@drover/lib/test/schema-arbitrary";
import fc from "fast-check";
import { expect, it } from "vitest";
import { launchOn } from "./launch";

const root = emptyRoot("2024-01-01T00:00:00.000Z");
const changeRules = { servicePorts: { first: 10_000, last: 20_000 }, defaultRole: "*" };
const scalar = (name: string) => ({ name, type: "SCALAR" as const, scalar: { value: 1e9 } });
const ports = { name: "ports", type: "RANGES" as const, ranges: { range: [{ begin: 1, end: 65_535 }] } };
const offer: Offer = {
  ...{ id: { value: "o" }, agent_id: { value: "s" }, framework_id: { value: "f" }, hostname: "node" },
  resources: [...["cpus", "mem", "disk"].map(scalar), ports],
};

const container = { name: "a", resources: { cpus: 1, mem: 32 }, exec: { command: { shell: "x" } } };

/** The definition that Marathon would store; undefined if it is rejected. */
function accepted(read: () => Unversioned): RunSpec | undefined {
  try {
    const spec = read();
    const after = prepareChange(
      root,
      { ...root, specs: new Map([[spec.id, spec]]) },
      "2024-01-02T00:00:00.000Z",
      changeRules,
    );
    return after.specs.get(spec.id);
  } catch (error) {
    if (error instanceof ApiError) return undefined;
    throw error;
  }
}

/** An exception during matching would stop all launches. */
it.each<[string, fc.Arbitrary<unknown>, (body: object) => Unversioned]>([
  [
    "app",
    almostValid(appSchema),
    (body) => completeApp("/a", readNewApp({ cmd: "x", ...body, id: "/a" }, "/", rules).app, rules),
  ],
  [
    "pod",
    almostValid(podSchema),
    (body) => readPod({ containers: [container], ...body, id: "/a" }, rules, root.groups),
  ],
])(
  "every accepted %s can be matched against an offer",
  (_, bodies, read) => {
    const launchRules = {
      match: { acceptedRolesDefault: "any" as const, random: Math.random },
      taskInfo: { mesosBridgeName: "bridge" },
      owner: { frameworkId: "f" },
    };
    let tried = 0;
    const property = fc.property(bodies, (body) => {
      const spec = accepted(() => read(Object(body)));
      if (spec === undefined) return;
      tried++;
      launchOn(spec, offer, offer.resources, { alike: [], reserved: [], mayReserve: true }, launchRules);
    });
    fc.assert(property, { numRuns: 100 });
    expect(tried).toBeGreaterThan(0);
  },
  60_000,
);
