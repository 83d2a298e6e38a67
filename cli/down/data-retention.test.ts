import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { environmentIn } from "../config/environment";
import { dataRetention } from "./data-retention";

/** The data retention of a shipped environment with some settings changed. */
function fate(stack: string, more: Record<string, unknown> = {}, there: string[] = []) {
  const text = readFileSync(`stacks/Pulumi.${stack}.yaml`, "utf8");
  const added = Object.entries(more).map(([key, value]) => `  drover:${key}: ${JSON.stringify(value)}\n`);
  return dataRetention(environmentIn(stack, `${text.trimEnd()}\n${added.join("")}`), new Set(there));
}

const disk = "drover-ci-ops100-data";
const store = "drover-ci-block-store";
const pgdata = { pgdata: { sizeGb: 1 } };

it("names the data that a test cluster loses", () => {
  expect(fate("ci", { blockVolumes: pgdata }, [disk, store])).toEqual({
    kept: new Set(),
    stays: false,
    lines: [`data that is permanently deleted: ${disk} (ZooKeeper, shared volume); ${store} (block volumes: pgdata)`],
  });
  expect(fate("ci").lines).toEqual([]);
});

it("keeps protected volumes, and all data in production", () => {
  const isProtected = { pgdata: { sizeGb: 1, protect: true } };
  expect(fate("ci", { blockVolumes: isProtected }, [disk, store]).kept).toEqual(new Set([store]));
  const production = fate("ci", { purpose: "production" }, [disk, store]);
  expect(production.kept).toEqual(new Set([disk, store]));
  expect(production.lines).toEqual([
    `data that is kept: ${disk}, ${store}; \`docker volume rm\` deletes it permanently`,
  ]);
});

it("mentions volumes that tasks created on a cloud", () => {
  const { lines } = fate("azure-test", { blockVolumes: pgdata });
  expect(lines).toEqual([
    "data that is permanently deleted: data disks of the core machines (ZooKeeper, shared volume), declared block volumes: pgdata",
    "block volumes that tasks created are deleted with the resource group",
  ]);
  expect(fate("azure").lines).toEqual([
    "data that is kept: data disks of the core machines (ZooKeeper, shared volume), block volumes",
  ]);
  const some = { ...pgdata, ledger: { sizeGb: 1, protect: true } };
  expect(fate("azure-test", { blockVolumes: some }).lines).toEqual([
    ...lines.slice(0, 1),
    "protected block volumes are kept: ledger",
    "block volumes that tasks created are kept, with the resource group",
  ]);
});

it("reports data that is retained in a cloud", () => {
  const production = environmentIn("openstack", readFileSync("stacks/Pulumi.openstack.yaml", "utf8"));
  expect(dataRetention({ ...production, purpose: "test" }, new Set())).toMatchObject({
    stays: true,
    lines: [expect.any(String), expect.stringContaining("block volumes that tasks created are kept")],
  });
  expect(fate("azure-test").stays).toBe(false);
  expect(fate("azure").stays).toBe(true);
});

it("follows the state when the file was edited after the last update", () => {
  const file = (purpose: string) =>
    environmentIn("ci", `${readFileSync("stacks/Pulumi.ci.yaml", "utf8").trimEnd()}\n  drover:purpose: ${purpose}\n`);
  const state = (retainOnDelete: boolean) => [
    { urn: "::core-size", type: "drover:index:CoreSize", inputs: { members: [{ hostname: "ops100" }] } },
    { urn: "::ops100-data", type: "docker:index/volume:Volume", id: disk, retainOnDelete },
    { urn: "::block-store", type: "docker:index/volume:Volume", id: store, retainOnDelete },
    { urn: "::pgdata", type: "drover:index:BlockVolume", inputs: { sizeGb: 1 }, retainOnDelete },
  ];
  const there = new Set([disk, store]);
  expect(dataRetention(file("test"), there, state(true)).kept).toEqual(there);
  expect(dataRetention(file("production"), there, state(false))).toEqual({
    kept: new Set(),
    stays: false,
    lines: [`data that is permanently deleted: ${disk} (ZooKeeper, shared volume); ${store} (block volumes: pgdata)`],
  });
  // A first update that failed early has not yet adopted the volumes that an earlier stack retained.
  expect(dataRetention(file("production"), there, state(true).slice(0, 1)).kept).toEqual(there);
});
