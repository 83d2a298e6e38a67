import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { readAppLog } from "@drover/lib/marathon/app-log";
import { formatEntry, type LogMessage, optionsFromQuery, type Stream } from "@drover/lib/mesos/logs/entry";
import { readLogs } from "@drover/lib/mesos/logs/read-logs";
import { modelAgent } from "@drover/lib/mesos/test/model-agent";
import { ModelSandbox } from "@drover/lib/mesos/test/model-sandbox";
import { expect, it, onTestFinished } from "vitest";
import { ClusterApi } from "../cluster/api";
import { parseSince } from "../commands/logs";
import { stackEnvironment } from "../pulumi/stack";
import { anApp } from "../test/app";
import { mockCluster } from "../test/cluster";
import { NamedLines, serviceLog } from "./machine-log";
import { appLog } from "./workload-log";

it("prefixes whole lines with their name, across chunk boundaries", () => {
  let printed = "";
  const lines = new NamedLines("a", (text) => {
    printed += text;
  });
  const bytes = Buffer.from("größe\nb\nc");
  for (const part of [bytes.subarray(0, 3), bytes.subarray(3, 8), bytes.subarray(8)]) lines.write(part);
  expect(printed).toBe("a | größe\na | b\n");
  lines.end();
  expect(printed).toBe("a | größe\na | b\na | c\n");
});

const uuid = (letter: string): string => `${letter.repeat(8)}-0000-0000-0000-000000000000`;

function sandboxWith(...writes: [Stream, string][]): ModelSandbox {
  const sandbox = new ModelSandbox();
  for (const [stream, text] of writes) sandbox.write(stream, text);
  return sandbox;
}

it("follows an app through past lines, new lines, a new instance and a brief one, until it is removed", async () => {
  const [a = "", b = "", c = ""] = ["a", "b", "c"].map((letter) => `web.instance-${uuid(letter)}._app.1`);
  const sandboxes = new Map([
    [a, sandboxWith(["stdout", "one\n"], ["stderr", "two\n"], ["stdout", "three\n"])],
    [b, sandboxWith(["stderr", "begins\nand\ngoes on"])],
    [c, sandboxWith(["stdout", "crashes\n"])],
  ]);
  const lastTaskFailure = { taskId: c, host: "slave", timestamp: "noon", message: "status 1", version: "" };
  const withTasks = (ids: string[], more: object = {}) => ({
    body: { app: anApp({ tasks: ids.map((id) => ({ id, host: "slave" })) as never, ...more }) },
  });
  const { cluster } = await mockCluster({
    "GET /v2/info": [{ body: { frameworkId: "f" } }],
    "GET /v2/apps/web": [
      withTasks([a]),
      withTasks([a, b], { lastTaskFailure }),
      { status: 404, body: { message: "" } },
    ],
  });
  Object.assign(cluster.link, { dial: await modelAgent(sandboxes) });
  const printed: string[] = [];
  const result = await readAppLog(cluster, "/web", { lines: 2, follow: true }, (entries) => {
    if (printed.length === 0) sandboxes.get(a)?.write("stdout", "four\n");
    printed.push(...entries.map((entry) => formatEntry(entry).trim()));
  });
  const of = (name: string): string[] => printed.flatMap((line) => line.split(`slave/${name} `).slice(1));
  expect([of("aaaa"), of("bbbb"), of("cccc"), result]).toEqual([
    ["| two", "| three", "| four"],
    ["| begins", "| and", "| goes on"],
    ["| crashes", "exited at noon: status 1"],
    { tasks: 3, hasFailed: false },
  ]);
}, 30_000);

it("--since includes a task that failed in that period, and says that replaced ones are missing", async () => {
  const [old = "", id = ""] = ["a", "b"].map((letter) => `web.instance-${uuid(letter)}._app.1`);
  const timestamp = new Date(Date.now() - 600_000).toISOString();
  const lastTaskFailure = { taskId: old, host: "slave", timestamp, message: "status 1", version: "" };
  const app = anApp({ tasks: [{ id, host: "slave", stagedAt: timestamp }], lastTaskFailure } as never);
  const { cluster } = await mockCluster({
    "GET /v2/info": [{ body: { frameworkId: "f" } }],
    "GET /v2/apps/web": [{ body: { app } }],
  });
  const sandboxes = new Map([old, id].map((taskId) => [taskId, sandboxWith(["stdout", "hello\n"])]));
  Object.assign(cluster.link, { dial: await modelAgent(sandboxes) });
  const printed: string[] = [];
  await readAppLog(cluster, "/web", { lines: Infinity, follow: false, sinceMs: 0 }, (entries) => {
    printed.push(...entries.map((entry) => formatEntry(entry).trim()));
  });
  expect(printed).toEqual([
    expect.stringMatching(/^instances that were stopped or replaced in this period are not included/),
    "slave/aaaa | hello",
    "slave/bbbb | hello",
    `slave/aaaa exited at ${timestamp}: status 1`,
  ]);
});

it("merges tasks by time, and reports those that it leaves out or cannot read", async () => {
  const [first, second] = [sandboxWith(["stdout", "1\n"]), sandboxWith()];
  second.nowMs += 10;
  second.write("stderr", "2\n");
  first.nowMs += 20;
  first.write("stdout", "3\n");
  const down = { read: () => Promise.reject(new Error("timeout")), list: () => Promise.reject(new Error("timeout")) };
  const tasks = [first, second, down, down].map((sandbox, index) => ({
    taskId: `${index}`,
    name: `t${index}`,
    sandbox,
  }));
  let text = "";
  const { hasFailed } = await readLogs(
    async () => ({ tasks, isOpen: false }),
    { lines: 9, follow: false, most: 3 },
    (entries) => {
      text += entries.map((entry) => formatEntry(entry, true)).join("");
    },
  );
  expect([hasFailed, ...text.split("\n")]).toEqual([
    true,
    "only 3 of 4 tasks are shown",
    "t0 | 2030-01-01T00:00:00.002Z 1",
    "t1 | 2030-01-01T00:00:00.012Z 2",
    "t0 | 2030-01-01T00:00:00.023Z 3",
    "t2: cannot read its output: timeout",
    "",
  ]);
});

it("through the console, following resumes without loss when the console ends its stream", async () => {
  const sandbox = sandboxWith(["stdout", "old\n"], ["stdout", "one\n"]);
  let connections = 0;
  const server = createServer(async (request, response) => {
    const options = optionsFromQuery(new URL(request.url ?? "", "http://console").searchParams, {
      lines: 0,
      follow: true,
    });
    const send = (message: LogMessage): void => void response.write(`data: ${JSON.stringify(message)}\n\n`);
    const tasks = [{ taskId: "web", name: "web", sandbox, hasEnded: true }];
    const result = await readLogs(async () => ({ tasks, isOpen: false }), options, send);
    sandbox.write("stderr", `between ${++connections}\n`);
    if (connections === 3) send({ result });
    response.end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const frontDoor = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  let text = "";
  await appLog(
    new ClusterApi("test", { frontDoor }, { urls: [frontDoor], headers: { authorization: "Bearer token" } }),
    "/web",
    { lines: 1, follow: true },
    (entries) => {
      text += entries.map((entry) => formatEntry(entry)).join("");
    },
  );
  expect(text).toBe("web | one\nweb | between 1\nweb | between 2\n");
});

it.each([
  ["90s", "2030-01-31T07:58:30Z"],
  ["1h30m", "2030-01-31T06:30:00Z"],
  ["2030-01-30", "2030-01-30T00:00:00Z"],
  ["2030-01-31 07:00", "2030-01-31T07:00:00Z"],
  ["2030-01-31T07:00:00.123+02:00", "2030-01-31T05:00:00.123Z"],
])("--since %s", (text, time) => {
  expect(parseSince(text, Date.parse("2030-01-31T08:00:00Z"))).toBe(Date.parse(time));
});

it.each(["", "10", "2030", "-5m", "yesterday", "2030-02-30"])("--since rejects %j", (text) => {
  expect(() => parseSince(text, 0)).toThrow("it must be a duration such as 90s");
});

it("finds each service's log, except for a Chronos that runs as an app", () => {
  const local = stackEnvironment("local");
  const options = { lines: 5, follow: true };
  expect(serviceLog("marathon", local, options)).toEqual({
    role: "core",
    command: "docker logs --tail=5 --follow marathon 2>&1",
  });
  expect(serviceLog("mesos-agent", local, options)?.role).toBe("slave");
  expect(serviceLog("chronos", { ...local, chronos: { ...local.chronos, placement: "marathon" } }, options)).toBe(
    undefined,
  );
  expect(serviceLog("demo-nginx", local, options)).toBeUndefined();
});
