import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { afterAll, beforeAll, expect, it } from "vitest";
import { acmeIdentity } from "../../../components/proxy/acme-account";
import { SharedCertificates } from "./shared-certificates";

const { key } = acmeIdentity("the key of the cluster's CA");
const certificate = { pem: "a certificate", triedAt: 1 };

let zookeeper: TestZookeeper;
let client: ZookeeperClient;

beforeAll(async () => {
  zookeeper = await startZookeeper("shared-certificates");
  client = await zookeeper.client();
});
afterAll(async () => {
  await client?.close();
  await zookeeper?.remove();
});

function open(path: string, work: (shared: SharedCertificates) => Promise<void>) {
  const account = { directory: "", email: "", hosts: [], key, zookeeper: `zk://${zookeeper.server}${path}` };
  return SharedCertificates.open(account, work);
}

const content = async (path: string) => (await client.get(path)).data.toString();

it("reads certificates without a format version, and records the version", async () => {
  await open("/older", (shared) => shared.write("shop.example", certificate));
  await client.set("/older", Buffer.alloc(0));
  await open("/older", async (shared) => expect([...(await shared.read())]).toEqual([["shop.example", certificate]]));
  expect(await content("/older")).toBe('{"formatVersion":1}');
});

it("rejects a newer format version and writes nothing", async () => {
  await client.create("/newer", Buffer.from('{"formatVersion":2}'));
  await expect(open("/newer", (shared) => shared.write("shop.example", certificate))).rejects.toThrow(
    "at /newer: it has format version 2",
  );
  expect(await content("/newer")).toBe('{"formatVersion":2}');
  expect(await client.children("/newer")).toEqual([]);
});
