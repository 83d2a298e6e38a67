import type { PodStatus } from "@drover/lib/marathon/pod-types";
import { expect, it } from "vitest";
import { testApp } from "../../edge/test/marathon";
import { appVolumes } from "./workload-rows";

it("lists each volume in an app's definition once", () => {
  const at = { containerPath: "/data", mode: "RW" as const };
  const external = { name: "PgData", provider: "dvdi", options: {} };
  const folders = ["/mnt/gv0", "/mnt/gv0/sites", "/mnt/gv00", "/etc"];
  const volumes = [{ ...at, external }, ...folders.map((hostPath) => ({ ...at, hostPath }))];
  expect(appVolumes(testApp("/db", 10_000, [], { container: { type: "DOCKER", volumes } }))).toEqual(["pgdata", "gv0"]);
});

it("finds the shared volume among a pod's host volumes", () => {
  const spec = { volumes: [{ name: "scratch" }, { name: "sites", host: "/mnt/gv0/sites" }] };
  expect(appVolumes({ pod: { spec } as PodStatus })).toEqual(["gv0"]);
});
