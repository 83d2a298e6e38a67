import { createSocket } from "node:dgram";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createLogger } from "@drover/lib/log";
import { MASTER_LABEL } from "@drover/lib/mesos/master-detector";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { Group } from "@drover/lib/zookeeper/group";
import { type DecodedPacket, decode, encode, type RecordType } from "dns-packet";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseConfig } from "./config";
import { forward } from "./forward";
import { MesosDns } from "./mesos-dns";
import type { State, Task } from "./state";

const log = createLogger("mesos-dns-test", "silent");
const state: State = { leader: "", slaves: [{ id: "a-S0", pid: "slave(1)@10.0.1.1:5051" }], frameworks: [] };
const running: MesosDns[] = [];
const masters: Server[] = [];
let zookeeper: TestZookeeper;
let port: number;
let httpPort: number;

let areMastersDown = false;
let failedReads = 0;

function taskOf(name: string, n: number): Task {
  const networks = [{ ip_addresses: [{ ip_address: `10.1.${n >> 8}.${n & 255}` }] }];
  return {
    ...{ id: `${name}.${n}`, name, slave_id: "a-S0", state: "TASK_RUNNING" },
    resources: { ports: `[${31_000 + n}-${31_000 + n}]` },
    statuses: [{ state: "TASK_RUNNING", timestamp: 1, container_status: { network_infos: networks } }],
  };
}

/** A mock master that serves `state`, or redirects to `leads()` if that returns an address. */
async function startMaster(leads: () => string | undefined, onRead = () => {}): Promise<string> {
  const server = createServer((_, response) => {
    if (areMastersDown) {
      failedReads++;
      response.writeHead(503).end();
      return;
    }
    onRead();
    const leader = leads();
    if (leader === undefined) response.end(JSON.stringify(state));
    else response.writeHead(307, { Location: `//${leader}/master/state` }).end();
  });
  masters.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startDns(file: Record<string, unknown>): Promise<number> {
  const dnsPort = await freePort();
  const listeners = { listener: "127.0.0.1", HTTPListener: "127.0.0.1", port: dnsPort, refreshSeconds: 1, ttl: 7 };
  const server = new MesosDns(parseConfig({ ...listeners, httpon: false, ...file }), log, (error) => {
    throw error;
  });
  running.push(server);
  await server.start();
  return dnsPort;
}

beforeAll(async () => {
  zookeeper = await startZookeeper("edge");
  const upstream = await startDns({ domain: "corp", masters: [await startMaster(() => undefined)], externalon: false });
  httpPort = await freePort();
  port = await startDns({
    ...{ zk: `zk://${zookeeper.server}/mesos`, httpon: true, httpport: httpPort },
    resolvers: [`127.0.0.1:${upstream}`],
  });
}, 120_000);

afterAll(async () => {
  await Promise.all(running.map((server) => server.stop()));
  for (const server of masters) server.close();
  await zookeeper.remove();
});

const query = (name: string, type: string, udpPayloadSize?: number) =>
  encode({
    ...{ type: "query", id: 77, flags: 0x100, questions: [{ name, type: type as RecordType }] },
    additionals: udpPayloadSize
      ? [
          {
            ...{ type: "OPT", name: ".", udpPayloadSize, extendedRcode: 0, ednsVersion: 0 },
            ...{ flags: 0, flag_do: false, options: [] },
          },
        ]
      : [],
  });

function resolveOverUdp(
  name: string,
  type = "A",
  udpPayloadSize?: number,
): Promise<DecodedPacket & { rcode?: string }> {
  return new Promise((resolve, reject) => {
    const socket = createSocket("udp4");
    const timer = setTimeout(() => reject(new Error(`no response for ${name}`)), 30_000);
    socket.on("message", (message) => {
      clearTimeout(timer);
      socket.close();
      resolve(decode(message));
    });
    socket.send(query(name, type, udpPayloadSize), port, "127.0.0.1");
  });
}

async function resolveOverTcp(name: string, type = "A"): Promise<DecodedPacket> {
  return decode(await forward(query(name, type), "tcp", [{ address: "127.0.0.1", port }], 10_000));
}

// biome-ignore lint/suspicious/noExplicitAny: the endpoints return different shapes
const get = async (path: string): Promise<any> => (await fetch(`http://127.0.0.1:${httpPort}${path}`)).json();
const dataOf = ({ answers }: DecodedPacket) => (answers ?? []).map((answer) => ("data" in answer ? answer.data : ""));

it("returns SERVFAIL until it has found the leader through ZooKeeper and read a complete state", async () => {
  expect((await resolveOverUdp("web.marathon.mesos")).rcode).toBe("SERVFAIL");
  let leader = "";
  let reads = 0;
  const standby = await startMaster(() => leader);
  leader = await startMaster(
    () => undefined,
    () => reads++,
  );
  state.recovered_slaves = [{ id: "a-S1" }];
  state.leader = `master@${leader}`;
  state.frameworks = [
    {
      ...{ id: "f-1", name: "marathon" },
      tasks: Array.from({ length: 60 }, (_, n) => taskOf(n === 0 ? "one" : "web", n)),
    },
  ];
  const client = await zookeeper.client();
  const group = new Group(client, "/mesos", MASTER_LABEL);
  await group.join(Buffer.from("not a master"));
  for (const master of [standby, leader]) {
    const [ip, masterPort] = master.split(":");
    const address = { ip, port: Number(masterPort), hostname: "any" };
    await group.join(Buffer.from(JSON.stringify({ id: master, pid: `master@${master}`, hostname: "any", address })));
  }
  await waitFor("two reads", () => reads > 1);
  expect((await resolveOverUdp("one.marathon.mesos")).rcode).toBe("SERVFAIL");
  state.recovered_slaves = [];
  await waitFor("records", async () => (await resolveOverUdp("one.marathon.mesos")).rcode === "NOERROR");
  await client.close();
});

it("answers authoritatively with A records, SRV records plus target addresses, and NXDOMAIN plus SOA", async () => {
  const one = await resolveOverUdp("ONE.marathon.mesos");
  expect(one).toMatchObject({ flag_aa: true, flag_ra: true, answers: [{ name: "ONE.marathon.mesos", ttl: 7 }] });
  expect(dataOf(one)).toEqual(["10.1.0.0"]);
  const service = await resolveOverUdp("_one._tcp.marathon.mesos", "SRV");
  expect(dataOf(service)).toEqual([expect.objectContaining({ port: 31_000, weight: 1 })]);
  expect(service.additionals).toMatchObject([{ type: "A", data: "10.0.1.1" }]);
  const none = await resolveOverUdp("none.marathon.mesos");
  expect(none).toMatchObject({ rcode: "NXDOMAIN", authorities: [{ type: "SOA", name: "mesos" }] });
  expect(await resolveOverUdp("one.marathon.mesos", "AAAA")).toMatchObject({ rcode: "NOERROR", answers: [] });
  expect(await resolveOverUdp("marathon.mesos", "A")).toMatchObject({ rcode: "NOERROR", answers: [] });
  expect(dataOf(await resolveOverUdp("mesos", "NS"))).toEqual(["ns1.mesos"]);
  expect(await resolveOverUdp("mesos", "SOA")).toMatchObject({
    answers: [{ type: "SOA", data: { mname: "ns1.mesos" } }],
  });
});

it("truncates a large UDP response, and returns it in full over TCP or with a larger EDNS buffer", async () => {
  const plain = await resolveOverUdp("web.marathon.mesos");
  expect(plain.flag_tc).toBe(true);
  expect(plain.answers?.length).toBeGreaterThan(0);
  expect(encode(plain).length).toBeLessThanOrEqual(512);
  expect((await resolveOverTcp("web.marathon.mesos")).answers).toHaveLength(59);
  const large = await resolveOverUdp("web.marathon.mesos", "A", 4096);
  expect(large).toMatchObject({ flag_tc: false, additionals: [{ type: "OPT" }] });
  expect(large.answers).toHaveLength(59);
});

it("returns as many of a thousand tasks as fit in a message", async () => {
  state.frameworks.push({
    id: "f-2",
    name: "large",
    tasks: Array.from({ length: 1_000 }, (_, n) => taskOf("many", n)),
  });
  await waitFor("the tasks", async () => (await resolveOverUdp("many.large.mesos")).rcode === "NOERROR");
  const byTcp = await resolveOverTcp("_many._tcp.large.mesos", "SRV");
  expect(byTcp.flag_tc).toBe(true);
  expect(byTcp.answers?.length).toBeGreaterThan(500);
  const byUdp = await resolveOverUdp("_many._tcp.large.mesos", "SRV", 65_535);
  expect(byUdp.answers?.length).toBeGreaterThan(500);
  expect((await resolveOverUdp("one.marathon.mesos")).rcode).toBe("NOERROR");
});

it("forwards external names and relays negative responses", async () => {
  expect(dataOf(await resolveOverUdp("slave.corp"))).toEqual(["10.0.1.1"]);
  expect((await resolveOverUdp("nothing.corp")).rcode).toBe("NXDOMAIN");
  expect((await resolveOverUdp("example.org")).rcode).toBe("REFUSED");
});

it("returns FORMERR for a malformed query", async () => {
  const socket = createSocket("udp4");
  const answer = new Promise<Buffer>((resolve) => socket.once("message", resolve));
  socket.send(Buffer.from([0, 9, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 255]), port, "127.0.0.1");
  expect(decode(await answer)).toMatchObject({ id: 9, rcode: "FORMERR" });
  socket.close();
});

it("serves the same records over HTTP", async () => {
  expect(await get("/v1/hosts/one.marathon.mesos")).toEqual([{ host: "one.marathon.mesos.", ip: "10.1.0.0" }]);
  expect(await get("/v1/hosts/none.marathon.mesos.")).toEqual([{ host: "", ip: "" }]);
  expect(await get("/v1/services/_one._tcp.marathon.mesos.")).toEqual([
    { service: "_one._tcp.marathon.mesos.", host: expect.stringMatching(/^one-/), ip: "10.0.1.1", port: "31000" },
  ]);
  expect((await get("/v1/enumerate")).frameworks[0].tasks).toHaveLength(60);
  expect((await get("/v1/axfr")).Records.As["slave.mesos."]).toEqual(["10.0.1.1"]);
  expect((await get("/v1/version")).Service).toBe("Mesos-DNS");
});

it("follows state changes, and keeps its records while no master responds", async () => {
  const first = state.frameworks[0]?.tasks[0];
  if (first) first.state = "TASK_KILLED";
  await waitFor(
    "the task's record to be removed",
    async () => (await resolveOverUdp("one.marathon.mesos")).rcode === "NXDOMAIN",
  );
  areMastersDown = true;
  await waitFor("failed reads", () => failedReads > 6);
  expect((await resolveOverUdp("leader.mesos")).rcode).toBe("NOERROR");
});

it("picks up a new task from the event stream without waiting for the next poll", async () => {
  areMastersDown = false;
  const own: State = { ...state, leader: "master@127.0.0.1:1", frameworks: [{ id: "f", name: "marathon", tasks: [] }] };
  let sendEvent: ((record: object) => void) | undefined;
  const master = createServer((request, response) => {
    if (request.url !== "/api/v1") return void response.end(JSON.stringify(own));
    sendEvent = (record) => {
      const text = JSON.stringify(record);
      response.write(`${text.length}\n${text}`);
    };
    sendEvent({ type: "SUBSCRIBED" });
  });
  masters.push(master);
  await new Promise<void>((resolve) => master.listen(0, "127.0.0.1", resolve));
  const http = await freePort();
  const address = `127.0.0.1:${(master.address() as AddressInfo).port}`;
  await startDns({ masters: [address], refreshSeconds: 3600, externalon: false, httpon: true, httpport: http });
  const find = async () =>
    (await (await fetch(`http://127.0.0.1:${http}/v1/hosts/fresh.marathon.mesos`)).json()) as { ip: string }[];
  await waitFor("the master's stream", () => sendEvent);
  await waitFor("the first records", async () => Array.isArray(await find()));
  own.frameworks[0]?.tasks.push(taskOf("fresh", 1));
  sendEvent?.({ type: "TASK_UPDATED" });
  await waitFor("the task", async () => (await find())[0]?.ip === "10.1.0.1", 20_000);
  master.closeAllConnections();
});
