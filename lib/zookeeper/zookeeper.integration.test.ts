import type { RequestListener } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { listen } from "../http/server";
import { Link } from "../test/link";
import { waitFor } from "../test/wait";
import { startZookeeper, type TestZookeeper } from "../test/zookeeper";
import { ZookeeperClient } from "./client";
import { claimFormat } from "./format-version";
import { Group } from "./group";
import { LeaderLatch } from "./leader-latch";

let zookeeper: TestZookeeper;

beforeAll(async () => {
  zookeeper = await startZookeeper("lib");
}, 120_000);

afterAll(() => zookeeper.remove());

it("checks versions on write and applies transactions atomically", async () => {
  const client = await zookeeper.client();
  await client.mkdirp("/app/state");
  await client.create("/app/state/a", Buffer.from("1"));
  const { data, version } = await client.get("/app/state/a");
  expect(data.toString()).toBe("1");
  expect(await client.set("/app/state/a", Buffer.from("2"), version)).toBe(version + 1);
  await expect(client.set("/app/state/a", Buffer.from("3"), version)).rejects.toMatchObject({ code: "BAD_VERSION" });
  await expect(
    client.multi([
      { type: "create", path: "/app/state/b" },
      { type: "check", path: "/app/state/a", version },
    ]),
  ).rejects.toMatchObject({ code: "BAD_VERSION" });
  expect(await client.exists("/app/state/b")).toBe(false);
  await client.multi([
    { type: "create", path: "/app/state/b" },
    { type: "remove", path: "/app/state/a" },
  ]);
  expect(await client.children("/app/state")).toEqual(["b"]);
  await client.close();
});

it("restricts nodes created with credentials to their owner", async () => {
  const owner = await zookeeper.client({ credentials: [{ user: "mesos", password: "secret" }] });
  const anonymous = await zookeeper.client();
  await owner.create("/owned", Buffer.from("x"));
  await expect(anonymous.get("/owned")).rejects.toMatchObject({ code: "NO_AUTH" });
  await expect(anonymous.set("/owned", Buffer.from("y"))).rejects.toMatchObject({ code: "NO_AUTH" });
  await owner.set("/owned", Buffer.from("z"));
  await Promise.all([owner.close(), anonymous.close()]);
});

it("a watch reports every change, can start before its node exists and survives a server restart", async () => {
  // Longer than a restart on a loaded host. A starting server may accept a connection without completing the handshake.
  const client = await zookeeper.client({ sessionTimeoutMs: 20_000 });
  let seen: string[] | undefined;
  client.watchChildren("/later", (children) => {
    seen = children.sort();
  });
  await waitFor("an empty list", () => seen?.length === 0);
  await client.mkdirp("/later/one");
  await waitFor("the first child", () => seen?.join() === "one");
  await zookeeper.stop();
  await waitFor("the disconnect", () => client.state === "disconnected");
  await zookeeper.start();
  const other = await zookeeper.client();
  await other.create("/later/two");
  await waitFor("the second child", () => seen?.join() === "one,two", 40_000);
  await Promise.all([client.close(), other.close()]);
}, 120_000);

it("a group's leader is its lowest-numbered member, and the next takes over when it leaves", async () => {
  const [first, second] = await Promise.all([zookeeper.client(), zookeeper.client()]);
  await new Group(first, "/masters", "json.info_").join(Buffer.from("first"));
  await new Group(second, "/masters", "json.info_").join(Buffer.from("second"));
  await first.create("/masters/log_replicas");
  const leaders: (string | undefined)[] = [];
  new Group(second, "/masters", "json.info_").watchLeader((leader) => leaders.push(leader?.data.toString()));
  await waitFor("the first leader", () => leaders.length === 1);
  await first.close();
  await waitFor("the next leader", () => leaders.length === 2);
  expect(leaders).toEqual(["first", "second"]);
  await second.close();
});

it("a leader steps down before a frozen server expires its session, and another is elected later", async () => {
  const [a, b] = await Promise.all([zookeeper.client({ sessionTimeoutMs: 2000 }), zookeeper.client()]);
  const events: string[] = [];
  const latch = (client: ZookeeperClient, name: string) =>
    new LeaderLatch(client, "/latch", `${name}:80`, {
      onElected: () => events.push(`${name} elected`),
      onDeposed: () => events.push(`${name} deposed`),
    });
  await latch(a, "a").start();
  await waitFor("the first election", () => events.length === 1);
  await latch(b, "b").start();
  await zookeeper.pause();
  await waitFor("the disconnect", () => events.includes("a deposed"));
  await zookeeper.resume();
  await waitFor("the next election", () => events.includes("b elected"));
  expect(events).toEqual(["a elected", "a deposed", "b elected"]);
  const own = (await b.children("/latch")).find((name) => /^_c_[0-9a-f-]{36}-latch-\d{10}$/.test(name));
  expect((await b.get(`/latch/${own}`)).data.toString()).toBe("b:80");
  await b.close();
}, 60_000);

it("fails over without waiting for session expiry when the leader exits or restarts", async () => {
  const leaders: string[] = [];
  const clients: ZookeeperClient[] = [];
  let probes = 0;
  /** Joins the election as a process that listens on `port` (0 for any). Returns its server. */
  const join = async (name: string, port = 0) => {
    const respond: RequestListener = (_, response) => void response.end(() => probes++);
    const server = await listen(respond, port, "127.0.0.1");
    const client = await zookeeper.client({ sessionTimeoutMs: 60_000 });
    clients.push(client);
    const onElected = () => leaders.push(name);
    await new LeaderLatch(client, "/ended", `127.0.0.1:${server.port}`, { onElected, onDeposed: () => {} }).start();
    return server;
  };
  const first = await join("first");
  await waitFor("the first election", () => leaders.length === 1);
  const second = await join("second");
  await waitFor("a probe of the leader", () => probes > 0);
  await first.close();
  await waitFor("the second to lead", () => leaders.length === 2);
  await second.close();
  await join("second again", second.port);
  await waitFor("the same address to lead", () => leaders.length === 3);
  expect(leaders).toEqual(["first", "second", "second again"]);
  await Promise.all(clients.map((client) => client.close()));
});

it("concurrent claims of a format version all succeed", async () => {
  const client = await zookeeper.client();
  await client.mkdirp("/format");
  const claim = () => claimFormat(client, "/format", { service: "Test", version: 1 });
  expect(await Promise.all([claim(), claim(), claim()])).toEqual([1, 1, 1]);
  expect((await client.get("/format")).data.toString()).toBe('{"formatVersion":1}');
  await client.close();
});

it("skips a server that accepts connections but never responds", async () => {
  const unresponsive = createServer();
  await new Promise<void>((resolve) => unresponsive.listen(0, "127.0.0.1", resolve));
  const { port } = unresponsive.address() as AddressInfo;
  const servers = [`127.0.0.1:${port}`, zookeeper.server];
  try {
    // Each client starts with a random one of the two servers.
    const options = { servers, sessionTimeoutMs: 3000, operationTimeoutMs: 10_000 };
    const clients = await Promise.all(Array.from({ length: 6 }, () => ZookeeperClient.connect(options)));
    await Promise.all(clients.map((client) => client.close()));
  } finally {
    unresponsive.close();
  }
});

it("a session survives a server that stops responding", async () => {
  const link = await Link.open(zookeeper.server, "127.0.0.1");
  const other = await Link.open(zookeeper.server, "127.0.0.1");
  other.cut();
  const client = await ZookeeperClient.connect({ servers: [link.address, other.address], sessionTimeoutMs: 6000 });
  const states: string[] = [];
  client.onState((state) => states.push(state));
  other.restore();
  link.cut();
  await waitFor("a reconnect or expiry", () => states.some((state) => state !== "disconnected"));
  expect(states).toEqual(["disconnected", "connected"]);
  await client.close();
  await Promise.all([link.close(), other.close()]);
});

it("reports an unreachable server after the timeout", async () => {
  const attempt = ZookeeperClient.connect({ servers: ["127.0.0.1:1"], operationTimeoutMs: 300 });
  await expect(attempt).rejects.toThrow("no connection to 127.0.0.1:1 within 300 ms");
});
