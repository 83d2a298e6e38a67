import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { marathonPort, mesosAgentPort, mesosMasterPort } from "@drover/lib/ports";
import { expect, it, onTestFinished, vi } from "vitest";
import { terminationNotice } from "./termination-notice";

/** An unused loopback address, so that the mocks can have the cluster's fixed ports. */
const address = "127.83.17.5";

async function textOf(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of request) text += chunk;
  return text;
}

/** Mocks the metadata service, an agent, a master and Marathon. The task moves on the second request to Marathon. */
async function cloud(event: object): Promise<string[]> {
  const calls: string[] = [];
  let asked = 0;
  const answer = (call: string): object => {
    if (call.includes("/instance/compute")) return { name: "slave_3" };
    if (call.startsWith("GET /metadata/scheduledevents")) return { Events: [event] };
    if (call.includes("GET_AGENT")) return { get_agent: { agent_info: { id: { value: "S3" } } } };
    if (call.includes("GET_TASKS")) return { get_tasks: { launched_tasks: asked < 2 ? [{ name: "web" }] : [] } };
    if (call.startsWith("PUT /v2/leaving-agents/S3")) asked++;
    return {};
  };
  for (const port of [80, mesosMasterPort, mesosAgentPort, marathonPort]) {
    const server = createServer(async (request, response) => {
      const call = `${request.method} ${request.url} ${await textOf(request)}`.trim();
      const shown = atob(request.headers.authorization?.replace("Basic ", "") ?? "");
      if (shown !== ({ 80: "", [mesosAgentPort]: "visitor:v" }[port] ?? "slave:s")) response.statusCode = 401;
      calls.push(call);
      response.end(JSON.stringify(answer(call)));
    });
    server.listen(port, address);
    await once(server, "listening");
    onTestFinished(() => void server.close());
  }
  return calls;
}

const approval = 'POST /metadata/scheduledevents?api-version=2020-07-01 {"StartRequests": [{"EventId": "E1"}]}';
const moveTasks = "PUT /v2/leaving-agents/S3";
const drain = ["DEACTIVATE_AGENT", moveTasks, moveTasks, "DRAIN_AGENT"];
const releaseVolumes = "docker exec volumes node /usr/local/lib/drover/volumes.cjs let-go";

/** A slave with one scheduled event. */
async function slaveWith(EventType: string) {
  const NotBefore = new Date(Date.now() + 600_000).toUTCString();
  const event = { EventId: "E1", EventType, EventStatus: "Scheduled", Resources: ["slave_3"], NotBefore };
  const calls = await cloud(event);
  const folder = mkdtempSync(join(tmpdir(), "drover-notice-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [program] = terminationNotice([address], `http://${address}/metadata`).files;
  const files = {
    leave: program?.content ?? "",
    own: JSON.stringify({ principal: "slave", secret: "s" }),
    known: JSON.stringify({ credentials: [{ principal: "visitor", secret: "v" }] }),
    docker: `#!/bin/sh\necho "docker $*" >> ${folder}/ran\n`,
    systemctl: `#!/bin/sh\necho "systemctl $*" >> ${folder}/ran\n`,
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content, { mode: 0o755 });
  const env = {
    ...process.env,
    PATH: `${folder}:${process.env.PATH}`,
    STATE_DIRECTORY: folder,
    MESOS_IP: address,
    MESOS_CREDENTIAL: join(folder, "own"),
    MESOS_HTTP_CREDENTIALS: join(folder, "known"),
  };
  return {
    event,
    isDrained: () => existsSync(join(folder, "drained")),
    commands: () => readFileSync(join(folder, "ran"), "utf8").trim().split("\n"),
    changes: () =>
      calls
        .filter((call) => !/GET_|^GET/.test(call))
        .map((call) => call.replace(/^(\w+ \S+) .*?"type": "(\w+)".*/, "$2")),
    start() {
      const child = spawn("python3", [join(folder, "leave")], { env, stdio: "inherit" });
      onTestFinished(() => void child.kill());
      return child;
    },
  };
}

it("a preempted slave moves its tasks, releases its volumes, leaves the cluster and approves the event", async () => {
  const slave = await slaveWith("Preempt");
  expect(await once(slave.start(), "exit")).toEqual([0, null]);
  expect(slave.changes()).toEqual([...drain, "MARK_AGENT_GONE", approval]);
  expect(slave.commands()).toEqual([releaseVolumes, "systemctl stop mesos-agent"]);
});

it.each(["Reboot", "Redeploy"])("a slave drains before %s, and is reactivated afterwards", async (type) => {
  const slave = await slaveWith(type);
  expect(await once(slave.start(), "exit")).toEqual([0, null]);
  expect(slave.commands()).toEqual([releaseVolumes]);
  slave.event.EventStatus = "Started";
  slave.start();
  await vi.waitUntil(() => !slave.isDrained(), { timeout: 60_000 });
  expect(slave.changes()).toEqual([...drain, approval, "REACTIVATE_AGENT"]);
});
