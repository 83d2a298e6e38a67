import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { printAppLog } from "@drover/lib/marathon/app-log";
import { lastLines } from "@drover/lib/mesos/sandbox";
import { NamedLines } from "@drover/lib/named-lines";
import { expect, it, onTestFinished } from "vitest";
import { stackEnvironment } from "../pulumi/stack";
import { anApp } from "../test/app";
import { mockCluster } from "../test/cluster";
import { serviceLog } from "./machine-log";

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

it.each([
  ["", 2, ""],
  ["a\nb\nc\n", 2, "b\nc\n"],
  ["a\nb\nc", 2, "b\nc"],
  ["\n", 5, "\n"],
  ["a\n", 0, ""],
])("of %j the last %i lines are %j", (text, lines, last) => {
  expect(lastLines(Buffer.from(text), lines).toString()).toBe(last);
});

it("follows an app through past lines, new lines and a new instance, until it is removed", async () => {
  const ids = ["web.instance-aaaaaaaa-0000", "web.instance-bbbbbbbb-0000"];
  const files: Record<string, string> = { [`${ids[0]}/stdout`]: "one\ntwo\nthree\n" };
  const agent = createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    const { path, offset, length } = JSON.parse(body).read_file;
    const [, id, name] = /^\/frameworks\/f\/executors\/(.+)\/runs\/latest\/(.+)$/.exec(path) ?? [];
    const bytes = Buffer.from(files[`${id}/${name}`] ?? "");
    const data = bytes.subarray(offset, offset + length).toString("base64");
    response.end(JSON.stringify({ read_file: { size: bytes.length, data } }));
  });
  agent.listen(0, "127.0.0.1");
  await once(agent, "listening");
  onTestFinished(() => void agent.close());

  const withTasks = (...tasks: string[]) => ({
    body: { app: anApp({ tasks: tasks.map((id) => ({ id, host: "10.0.0.20" })) as never }) },
  });
  const { cluster } = await mockCluster({
    "GET /v2/info": [{ body: { frameworkId: "f" } }],
    "GET /v2/apps/web": [withTasks(ids[0] ?? ""), withTasks(...ids), { status: 404, body: { message: "gone" } }],
  });
  Object.assign(cluster.link, {
    dial: async () => connect((agent.address() as AddressInfo).port, "127.0.0.1"),
  });
  const printed: string[] = [];
  const print = (text: string) => {
    printed.push(text);
    if (text.includes("three")) {
      files[`${ids[0]}/stdout`] += "four\n";
      files[`${ids[1]}/stderr`] = "begins\nand\ngoes on\n";
    }
  };
  await printAppLog(cluster, "/web", { lines: 2, follow: true }, print, expect.fail);
  expect(printed.join("")).toBe(
    "10.0.0.20/aaaa | two\n10.0.0.20/aaaa | three\n10.0.0.20/aaaa | four\n10.0.0.20/bbbb | begins\n10.0.0.20/bbbb | and\n10.0.0.20/bbbb | goes on\n",
  );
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
