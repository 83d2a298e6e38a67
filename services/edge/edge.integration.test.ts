import { randomBytes } from "node:crypto";
import { Agent, type RequestOptions } from "node:http";
import type { AppTraffic } from "@drover/lib/marathon/app-traffic";
import type { App } from "@drover/lib/marathon/types";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { type Connection, LongConnections } from "./test/long-connections";
import { testApp, testTask } from "./test/marathon";
import { domain, SmallSlave, servicePort, slaveConfig } from "./test/small-slave";

const slave = new SmallSlave();
const { marathons, ports } = slave;
const get: SmallSlave["get"] = (...args) => slave.get(...args);
const startTask: SmallSlave["startTask"] = (...args) => slave.startTask(...args);
const metric = (name: string) => slave.metric(name);

beforeAll(() => slave.start(), 120_000);
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") console.error(await slave.logs());
});
afterAll(() => slave.stop());

/** Waits for a full sync, then returns the number of reloads. */
async function settled(): Promise<number> {
  const syncs = await metric("syncs_total");
  marathons[0].change(marathons[0].apps);
  await waitFor("the next synchronisation", async () => (await metric("syncs_total")) > syncs);
  return metric("reloads_total");
}

const waitForBody = (name: string, text: string, options: RequestOptions = {}) =>
  waitFor(`${name} to answer ${text}`, async () => (await get(name, options)).body === text, 60_000);

it("serves a new app by host name and service port, and applies task changes without a reload", async () => {
  const [one, two] = [await startTask("one"), await startTask("two")];
  marathons[0].change([testApp("/web", servicePort, [one])]);
  await waitForBody("web", "one");
  await waitForBody("any", "one", { port: ports.service });
  const reloads = await settled();

  marathons[0].change([testApp("/web", servicePort, [one, two])]);
  await waitForBody("web", "two");
  marathons[0].change([testApp("/web", servicePort, [two])]);
  await waitFor("two runtime changes", async () => (await metric("runtime_changes_total")) === 2);
  for (let n = 0; n < 6; n++) expect((await get("web")).body).toBe("two");
  expect((await get("any", { port: ports.service })).body).toBe("two");
  expect(await metric("reloads_total")).toBe(reloads);
});

it("reports an app's traffic", async () => {
  const requests = async () => {
    const { body } = await get("any", { port: ports.edge, path: "/traffic/web" });
    return (JSON.parse(body) as AppTraffic).requests;
  };
  const before = await requests();
  for (let n = 0; n < 3; n++) await get("web");
  expect((await requests()) - before).toBe(3);
});

it("reports a canary's errors across reloads, and the release of its task", async () => {
  const [old, bad] = [
    await startTask("old"),
    await startTask("bad", (_, response) => response.writeHead(500).end("bad")),
  ];
  const version = "2030-01-01T00:00:00.000Z";
  const canary = testTask("/tried", bad, { canary: true, version, ready: true });
  const tried = (changes: object) =>
    testApp("/tried", servicePort, [], {
      canary: { version, state: "watching" } as App["canary"],
      tasks: [testTask("/tried", old), { ...canary, ...changes }],
    });
  const sent = { old: 0, bad: 0 };
  const send = async () => {
    for (let n = 0; n < 4; n++) sent[(await get("tried")).body as keyof typeof sent]++;
  };
  marathons[0].change([tried({ ready: false })]);
  await waitFor("the first report", () => marathons[0].report?.canaries.length === 1);
  await settled();
  await send();
  expect(sent).toEqual({ old: 4, bad: 0 });

  for (const others of [[], [testApp("/other", 10_002, [old])], []]) {
    marathons[0].change([tried({}), ...others]);
    await settled();
    await settled();
    await send();
  }
  const traffic = { canary: { requests: sent.bad, errors: sent.bad }, old: { requests: sent.old, errors: 0 } };
  expect(sent.bad).toBeGreaterThan(3);
  await expect
    .poll(() => marathons[0].report?.canaries, { timeout: 30_000 })
    .toEqual([{ appId: "/tried", version, ...traffic }]);

  marathons[0].change([tried({ state: "TASK_KILLING" })], "/tried");
  await waitFor("the release", () => marathons[0].report?.released.includes(canary.id));
  await send();
  expect(sent.bad).toBe(traffic.canary.requests);
});

it("excludes an app that HAProxy rejects and serves the others", async () => {
  const address = await startTask("good");
  const offender = testApp("/offender", 10_002, [address], {
    labels: { HAPROXY_0_BACKEND_HTTP_OPTIONS: "http-request deny if { src nowhere }" },
  });
  marathons[0].change([offender, testApp("/good", 10_003, [address])]);
  await waitForBody("good", "good");
  expect((await get("offender")).status).toBe(404);
  await waitFor("one problem", async () => (await metric("problems")) === 1);
  const { body } = await get("any", { port: ports.edge, path: "/health" });
  expect(JSON.parse(body).problems[0]).toMatchObject({
    appId: "/offender",
    message: expect.stringMatching(/^not served: label HAPROXY_0_BACKEND_HTTP_OPTIONS: .*nowhere/),
  });
  const reloads = await settled();
  const other = await startTask("other");
  marathons[0].change([offender, testApp("/good", 10_003, [address, other])]);
  await waitForBody("good", "other");
  expect(await metric("reloads_total")).toBe(reloads);
});

it("routes by longest path, keeps sticky sessions and lets in-flight requests finish", async () => {
  const finish: (() => void)[] = [];
  const slow = await startTask("slow", (_, response) => void finish.push(() => response.end("slow")));
  const [whole, one, two] = [await startTask("whole"), await startTask("one"), await startTask("two")];
  const api = { HAPROXY_0_VHOST: `whole.${domain}`, HAPROXY_0_PATH: "/api", HAPROXY_0_STICKY: "true" };
  const apps = (...servers: string[]) => [
    testApp("/whole", 10_005, [whole]),
    testApp("/api", 10_006, servers, { labels: api }),
  ];
  marathons[0].change(apps(slow));
  await waitForBody("whole", "whole");
  const inFlight = get("whole", { path: "/API/v2", timeout: 60_000 });
  await waitFor("the request", () => finish.length === 1);

  const reloads = await settled();
  const runtimeChanges = await metric("runtime_changes_total");
  marathons[0].change(apps(one, two), "/api");
  // An earlier request would wait at the slow server.
  await waitFor("the change", async () => (await metric("runtime_changes_total")) > runtimeChanges, 60_000);
  const first = await waitFor("another server", async () => {
    const response = await get("whole", { path: "/api" });
    return response.cookie ? response : undefined;
  });
  for (let n = 0; n < 5; n++) {
    const headers = { host: `whole.${domain}`, cookie: first.cookie };
    expect((await get("whole", { path: "/api", headers })).body).toBe(first.body);
  }
  finish[0]?.();
  expect((await inFlight).body).toBe("slow");
  expect(await metric("reloads_total")).toBe(reloads);
});

it("skips a service port that another program is using", async () => {
  const address = await startTask("neighbour");
  await docker("exec", "--detach", slave.edge, "node", "-e", `require("net").createServer().listen(10004)`);
  const listening = `require("net").connect(10004).on("connect",()=>process.exit(0)).on("error",()=>process.exit(1))`;
  await waitFor("the other program", () => docker("exec", slave.edge, "node", "-e", listening).then(() => true));
  marathons[0].change([testApp("/neighbour", 10_004, [address])]);
  await waitForBody("neighbour", "neighbour");
  await waitFor("one problem", async () => (await metric("problems")) === 1);
});

it("keeps its servers when it restarts while a new leader has no health results", async () => {
  const [known, fresh] = [await startTask("known"), await startTask("fresh")];
  const app = testApp("/checked", servicePort, [known, fresh], {
    healthChecks: [{ protocol: "HTTP" }] as App["healthChecks"],
  });
  const healthy = { ...testTask(app.id, known), healthCheckResults: [{ alive: true }] };
  marathons[0].change([{ ...app, tasks: [healthy] } as App]);
  await waitForBody("checked", "known");
  await settled();
  const servers = await metric("servers");
  marathons[0].apps = [app];
  await docker("restart", slave.edge);
  await waitFor("the first synchronisation", async () => (await metric("syncs_total")) > 0);
  expect(await metric("servers")).toBe(servers);
  expect((await get("checked")).body).toBe("known");
});

const [clientCount, minRequests] = process.env.DROVER_TEST_FULL_SIZE ? [1000, 50_000] : [3, 50];

it(`loses no request from ${clientCount} clients over 20 reloads, on new and keep-alive connections`, async () => {
  const address = await slave.startQuickTask("steady");
  const apps = [testApp("/steady", servicePort, [address])];
  marathons[0].change(apps);
  await waitForBody("steady", "steady");
  await waitForBody("any", "steady", { port: ports.service });

  const before = await settled();
  const failures: string[] = [];
  let requests = 0;
  let isDone = false;
  const client = async (options: RequestOptions) => {
    while (!isDone || requests < minRequests) {
      const result = await get("steady", options).catch((error: Error) => ({ status: 0, body: error.message }));
      requests++;
      if (result.body !== "steady") failures.push(`${result.status} ${result.body}`);
    }
  };
  const keepAliveAgent = new Agent({ keepAlive: true, maxSockets: clientCount });
  const clients = [client({}), client({ port: ports.service })];
  while (clients.length < clientCount) clients.push(client({ agent: keepAliveAgent }));
  for (let n = 1; n <= 20; n++) {
    marathons[0].change([...apps, testApp(`/extra-${randomBytes(3).toString("hex")}`, 0, [])]);
    await waitFor(`reload ${n}`, async () => (await metric("reloads_total")) >= before + n);
  }
  isDone = true;
  await Promise.all(clients);
  keepAliveAgent.destroy();
  expect(failures).toEqual([]);
}, 300_000);

it("keeps a TCP connection and a WebSocket while other apps are added and removed", async () => {
  // The full-size test waits for 15 minutes.
  expect(slaveConfig).not.toContain("hard-stop-after");
  const apps = await LongConnections.deploy(slave);
  const connections = [await apps.openTcp(), await apps.openWebSocket()];
  for (let n = 0; n < 24; n++) await apps.changeOtherApp();
  for (const connection of connections) await expect(connection.echo()).resolves.toBeUndefined();
}, 300_000);

it("closes idle connections, not a busy one, when old workers exceed half of the memory limit", async () => {
  await docker("update", "--memory", "64m", "--memory-swap", "64m", slave.proxy);
  const apps = await LongConnections.deploy(slave);
  const busy = await apps.openTcp();
  const idle: Connection[] = [];
  while ((await metric("old_workers_stopped_total")) < 2) {
    await apps.changeOtherApp();
    await busy.echo();
    idle.push(await apps.openTcp());
  }
  await waitFor("the oldest idle connections to close", () => idle.slice(0, 2).every(({ isOpen }) => !isOpen()));
  await idle.at(-2)?.echo();
  expect(await metric("old_workers_memory_bytes")).toBeLessThanOrEqual(32 * 1024 ** 2);
}, 300_000);

it("switches to the other Marathon when the first one stops", async () => {
  const address = await startTask("second");
  marathons[1].apps = [testApp("/second", servicePort, [address])];
  await marathons[0].stop();
  await waitFor("an event stream from the other", () => marathons[1].listeners > 0, 60_000);
  await waitForBody("second", "second");
  const other = await startTask("other");
  marathons[1].change([testApp("/second", servicePort, [other])]);
  await waitForBody("second", "other");
});
