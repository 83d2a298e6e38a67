import { createLogger } from "@drover/lib/log";
import { freePort } from "@drover/lib/test/port";
import { type DecodedPacket, decode, encode } from "dns-packet";
import { expect, it, onTestFinished } from "vitest";
import type { Zone } from "./answer";
import { parseConfig } from "./config";
import { DnsServer, ResponseCache } from "./dns-server";
import { EncodedResponse } from "./encoded-response";
import { forward, type Transport } from "./forward";
import { RecordSet } from "./record-set";

const addresses = (count: number) => Array.from({ length: count }, (_, n) => `10.0.0.${n}`);
const dataOf = ({ answers = [] }: DecodedPacket) => answers.map((answer) => ("data" in answer ? answer.data : ""));
const query = (name: string, id = 1, type: "A" | "SRV" = "A") =>
  encode({ type: "query", id, questions: [{ name, type }] });

function zoneOf(all: readonly string[]): Zone {
  const records = new RecordSet();
  for (const address of all) records.addAddress("web.mesos.", address);
  return { records, serial: 1 };
}

async function serve(zone: () => Zone | undefined) {
  const config = parseConfig({ masters: ["127.0.0.1:1"], externalon: false });
  const [server, port] = [new DnsServer(config, zone, createLogger("test", "silent")), await freePort()];
  await server.listen("127.0.0.1", port);
  onTestFinished(() => server.close());
  const resolve = async (message: Buffer, transport: Transport = "udp") =>
    decode(await forward(message, transport, [{ address: "127.0.0.1", port }], 30_000));
  return { server, resolve };
}

it("gives each repeated query its own id, spelling and order of answers, and counts it", async () => {
  const zone = zoneOf(addresses(3));
  const { server, resolve } = await serve(() => zone);
  const orders = new Set<string>();
  for (let id = 0; id < 200; id++) {
    const response = await resolve(query("web.mesos", id));
    expect(response.id).toBe(id);
    expect(dataOf(response).sort()).toEqual(addresses(3));
    orders.add(dataOf(response).join());
  }
  expect(orders.size).toBe(6);
  expect((await resolve(query("WEB.mesos"))).questions).toMatchObject([{ name: "WEB.mesos" }]);
  expect(server.responses.get(0)).toBe(201);
});

it("answers a repeated query from the current records", async () => {
  let zone: Zone | undefined;
  const { resolve } = await serve(() => zone);
  expect(await resolve(query("web.mesos"))).toMatchObject({ rcode: "SERVFAIL" });
  for (const all of [[], ["10.0.0.1"], ["10.0.0.2"], []]) {
    zone = zoneOf(all);
    expect(dataOf(await resolve(query("web.mesos")))).toEqual(all);
  }
});

it("varies the records of a truncated response, and returns all of them over TCP", async () => {
  const zone = zoneOf(addresses(30));
  const { resolve } = await serve(() => zone);
  const seen = new Set<unknown>();
  for (let id = 0; id < 40; id++) {
    const response = await resolve(query("web.mesos", id));
    // 27 bytes of header and question leave room for 19 records of 25 bytes.
    expect([response.flag_tc, new Set(dataOf(response)).size]).toEqual([true, 19]);
    for (const address of dataOf(response)) seen.add(address);
  }
  expect(seen.size).toBe(30);
  expect(dataOf(await resolve(query("web.mesos"), "tcp"))).toHaveLength(30);
});

it("shuffles SRV records of different lengths, and keeps their targets' addresses", async () => {
  const zone = zoneOf([]);
  const hosts = ["a.mesos", "longer.mesos", "the-longest.mesos"];
  for (const host of hosts) {
    zone.records.addService("_web._tcp.mesos.", `${host}.`, 80);
    zone.records.addAddress(`${host}.`, "10.0.0.1");
  }
  const { resolve } = await serve(() => zone);
  for (let id = 0; id < 20; id++) {
    const response = await resolve(query("_web._tcp.mesos", id, "SRV"));
    expect(
      dataOf(response)
        .map((data) => (data as { target: string }).target)
        .sort(),
    ).toEqual(hosts);
    expect(response.additionals?.map(({ name }) => name)).toEqual(hosts);
  }
});

it("stays within its size during a flood of different names", () => {
  const cache = new ResponseCache(10_000);
  const response = new EncodedResponse(512, { type: "response" }, {}, true);
  const queries = Array.from({ length: 1_000 }, (_, n) => query(`${n}.mesos`));
  for (const message of queries) cache.set(message, "udp", response);
  expect(queries.filter((message) => cache.get(message, "udp")).length).toBeLessThan(20);
  expect(cache.get(query("999.mesos", 2), "udp")).toBe(response);
});
