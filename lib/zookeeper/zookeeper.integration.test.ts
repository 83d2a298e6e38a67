import type { RequestListener } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { listen } from "../http/server";
import { Link } from "../test/link";
import { waitFor } from "../test/wait";
import { startZookeeper, type TestZookeeper } from "../test/zookeeper";
import { ZookeeperClient } from "./client";
import { Group } from "./group";
import { LeaderLatch } from "./leader-latch";

let zookeeper: TestZookeeper;

beforeAll(async () => {
  zookeeper = await startZookeeper("lib");
}, 120_000);

afterAll(() => zookeeper.remove());

test("nodes are written once for each version, and a transaction is all or nothing", async () => {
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

test("nodes made with credentials can be read and changed by their owner only", async () => {
  const owner = await zookeeper.client({ credentials: [{ user: "mesos", password: "secret" }] });
  const stranger = await zookeeper.client();
  await owner.create("/owned", Buffer.from("x"));
  await expect(stranger.get("/owned")).rejects.toMatchObject({ code: "NO_AUTH" });
  await expect(stranger.set("/owned", Buffer.from("y"))).rejects.toMatchObject({ code: "NO_AUTH" });
  await owner.set("/owned", Buffer.from("z"));
  await Promise.all([owner.close(), stranger.close()]);
});

test("a watch tells every change, begins before its node exists and outlives a restart of the server", async () => {
  // Longer than a restart takes on a busy machine. A server that takes a connection while it starts, and does not greet,
  // is waited for as long, too.
  const client = await zookeeper.client({ sessionTimeoutMs: 20_000 });
  let seen: string[] | undefined;
  client.watchChildren("/later", (children) => {
    seen = children.sort();
  });
  await waitFor("an empty list", () => seen?.length === 0);
  await client.mkdirp("/later/one");
  await waitFor("the first child", () => seen?.join() === "one");
  await zookeeper.stop();
  await waitFor("the loss", () => client.state === "disconnected");
  await zookeeper.start();
  const other = await zookeeper.client();
  await other.create("/later/two");
  await waitFor("the second child", () => seen?.join() === "one,two", 40_000);
  await Promise.all([client.close(), other.close()]);
}, 120_000);

test("a group's leader is the member of the lowest number, and the next one follows when it leaves", async () => {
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

test("a frozen server deposes the leader before its session ends there, and another is elected afterwards", async () => {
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
  await waitFor("the loss", () => events.includes("a deposed"));
  await zookeeper.resume();
  await waitFor("the next election", () => events.includes("b elected"));
  expect(events).toEqual(["a elected", "a deposed", "b elected"]);
  const own = (await b.children("/latch")).find((name) => /^_c_[0-9a-f-]{36}-latch-\d{10}$/.test(name));
  expect((await b.get(`/latch/${own}`)).data.toString()).toBe("b:80");
  await b.close();
}, 60_000);

test("the next one leads soon after the leader's process has ended, or begun anew, however long its session is", async () => {
  const leaders: string[] = [];
  const clients: ZookeeperClient[] = [];
  let looks = 0;
  /** Joins the election as a process that answers at a port, 0 for any; returns what ends the process, and its port. */
  const join = async (name: string, port = 0) => {
    const answer: RequestListener = (_, response) => void response.end(() => looks++);
    const server = await listen(answer, port, "127.0.0.1");
    const client = await zookeeper.client({ sessionTimeoutMs: 60_000 });
    clients.push(client);
    const onElected = () => leaders.push(name);
    await new LeaderLatch(client, "/ended", `127.0.0.1:${server.port}`, { onElected, onDeposed: () => {} }).start();
    return server;
  };
  const first = await join("first");
  await waitFor("the first election", () => leaders.length === 1);
  const second = await join("second");
  await waitFor("a look at the leader", () => looks > 0);
  await first.close();
  await waitFor("the second to lead", () => leaders.length === 2, 5_000);
  await second.close();
  await join("second again", second.port);
  await waitFor("the same address to lead", () => leaders.length === 3, 1_000);
  expect(leaders).toEqual(["first", "second", "second again"]);
  await Promise.all(clients.map((client) => client.close()));
});

test("a server that takes connections and says nothing is passed over", async () => {
  const silent = createServer();
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const { port } = silent.address() as AddressInfo;
  const servers = [`127.0.0.1:${port}`, zookeeper.server];
  try {
    // Each begins with one of the two, by chance.
    const options = { servers, sessionTimeoutMs: 3000, operationTimeoutMs: 10_000 };
    const clients = await Promise.all(Array.from({ length: 6 }, () => ZookeeperClient.connect(options)));
    await Promise.all(clients.map((client) => client.close()));
  } finally {
    silent.close();
  }
});

test("a session outlives a server that falls silent", async () => {
  const link = await Link.open(zookeeper.server, "127.0.0.1");
  const other = await Link.open(zookeeper.server, "127.0.0.1");
  other.cut();
  const client = await ZookeeperClient.connect({ servers: [link.address, other.address], sessionTimeoutMs: 6000 });
  const states: string[] = [];
  client.onState((state) => states.push(state));
  other.mend();
  link.cut();
  await waitFor("the next server, or the end", () => states.some((state) => state !== "disconnected"));
  expect(states).toEqual(["disconnected", "connected"]);
  await client.close();
  await Promise.all([link.close(), other.close()]);
});

test("an unreachable server is reported within the limit", async () => {
  const attempt = ZookeeperClient.connect({ servers: ["127.0.0.1:1"], operationTimeoutMs: 300 });
  await expect(attempt).rejects.toThrow("no connection to 127.0.0.1:1 within 300 ms");
});
