import { randomBytes } from "node:crypto";
import { newGroup, type Root, withSpec } from "@drover/lib/marathon/model/root";
import { decode, encode } from "@drover/lib/marathon/stored-data";
import { appOf } from "@drover/lib/marathon/test/sample-app";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { claimFormat } from "@drover/lib/zookeeper/format-version";
import { afterAll, beforeAll, expect, it } from "vitest";
import { changesBetween } from "../deployments/plan";
import { Store, type StoredDeployment } from "./store";

let zookeeper: TestZookeeper;
let client: ZookeeperClient;
beforeAll(async () => {
  zookeeper = await startZookeeper("marathon");
  client = await zookeeper.client({ sessionTimeoutMs: 20_000 });
}, 180_000);
afterAll(async () => {
  await client?.close();
  await zookeeper?.remove();
});

const rootGroup = newGroup("/", "2024-01-01T00:00:00.000Z");
const limits = { maxNodeBytes: 1_024_000, compressAboveBytes: 65_536, maxVersions: 2 };
const open = (path: string) => new Store(client, path, limits);

/** Starts a deployment that adds an app. */
async function begin(store: Store, root: Root, name: string, number: number): Promise<[StoredDeployment, Root]> {
  const version = `2024-01-01T00:00:0${number}.000Z`;
  const after = withSpec(root, appOf({ id: `/${name}` }, version));
  const deployment = { id: name, version, changes: changesBetween(root, after) };
  await store.beginDeployment(deployment, root, after, []);
  return [deployment, after];
}

it("a running deployment survives history pruning and a leader failover", async () => {
  const store = open("/long");
  const { root: empty } = await store.load(rootGroup);
  let [long, root] = await begin(store, empty, "long", 1);
  for (const [index, name] of ["a", "b", "c"].entries()) {
    const [short, after] = await begin(store, root, name, index + 2);
    await store.endDeployment(short);
    root = after;
  }
  const next = open("/long");
  expect(await next.load(rootGroup)).toMatchObject({ deployments: [long], lostDeployments: [] });
  await next.endDeployment(long);
  expect(next.history.map(({ version }) => version)).toEqual(["2024-01-01T00:00:03.000Z", "2024-01-01T00:00:04.000Z"]);
});

it("a deployment without its history record is reported as lost", async () => {
  const store = open("/lost");
  const { root } = await store.load(rootGroup);
  const [{ version }] = await begin(store, root, "lost", 1);
  await client.remove(`/lost/history/${version}`);
  expect(await open("/lost").load(rootGroup)).toMatchObject({ deployments: [], lostDeployments: ["lost"] });
});

it("nothing is written if one definition in a change is too large", async () => {
  const store = open("/large");
  const { root } = await store.load(rootGroup);
  const label = randomBytes(1_500_000).toString("base64");
  const version = "2024-01-01T00:00:01.000Z";
  const apps = [appOf({ id: "/small" }, version), appOf({ id: "/large", labels: { label } }, version)];
  const after = apps.reduce(withSpec, root);
  const deployment = { id: "large", version, changes: changesBetween(root, after) };
  await expect(store.beginDeployment(deployment, root, after, [])).rejects.toThrow("at most 1024000 can be stored");
  expect(await store.versionsOf("/small")).toEqual([]);
  expect(store.history).toEqual([]);
});

it("values are compressed above the threshold, and read either way", () => {
  const value = { text: "x".repeat(100) };
  const [plain, packed] = [111, 110].map((compressAboveBytes) => encode(value, { ...limits, compressAboveBytes }));
  const sizes = [plain, packed].map((data) => data?.length ?? 0);
  expect(sizes[0]).toBe(111);
  expect(sizes[1]).toBeLessThan(60);
  expect([plain, packed].map((data) => data && decode(data))).toEqual([value, value]);
});

it("a newer data format is rejected by name, and nothing is written", async () => {
  await claimFormat(client, "/newer", { service: "Marathon", version: 2 });
  await expect(open("/newer").load(rootGroup)).rejects.toThrow(/Marathon's data .* format version 2, .* up to 1\./);
  expect([String((await client.get("/newer")).data), await client.children("/newer")]).toEqual([
    '{"formatVersion":2}',
    [],
  ]);
});
