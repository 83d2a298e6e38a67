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
async function cloud(events: object[], isEphemeral: boolean, onDrain: () => void): Promise<string[]> {
  const calls: string[] = [];
  let asked = 0;
  const answer = (call: string): object => {
    if (call.includes("/instance/compute")) {
      const osDisk = { diffDiskSettings: { option: isEphemeral ? "Local" : "" } };
      return { name: "slave_3", storageProfile: { osDisk } };
    }
    if (call.startsWith("GET /metadata/scheduledevents")) return { Events: events };
    if (call.includes("GET_AGENT")) return { get_agent: { agent_info: { id: { value: "S3" } } } };
    if (call.includes("GET_TASKS")) return { get_tasks: { launched_tasks: asked < 2 ? [{ name: "web" }] : [] } };
    if (call.includes("DEACTIVATE_AGENT")) onDrain();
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
    onTestFinished(() => void server.close().closeAllConnections());
  }
  return calls;
}

const approval = 'POST /metadata/scheduledevents?api-version=2020-07-01 {"StartRequests": [{"EventId": "E1"}]}';
const moveTasks = "PUT /v2/leaving-agents/S3";
const drain = ["DEACTIVATE_AGENT", moveTasks, moveTasks, "DRAIN_AGENT"];
const releaseVolumes = "docker exec volumes node /usr/local/lib/drover/volumes.cjs let-go";

function scheduled(EventType: string, { seconds = 600, Resources = ["slave_3"], EventId = "E1" } = {}) {
  const NotBefore = new Date(Date.now() + seconds * 1000).toUTCString();
  return { EventId, EventType, EventStatus: "Scheduled", Resources, NotBefore };
}

const waitOptions = { timeout: 15_000 };

/** Runs the Python program in its first argument with a tenth of each pause. */
const withShortPauses = `import runpy, sys, time
sleep = time.sleep
time.sleep = lambda seconds: sleep(seconds / 10)
runpy.run_path(sys.argv[1])`;

/** A slave that sees the current content of `events`. */
async function slaveWith(events: object[], { isEphemeral = false, onDrain = () => {} } = {}) {
  const calls = await cloud(events, isEphemeral, onDrain);
  const polls = () => calls.filter((call) => call.startsWith("GET /metadata/scheduledevents")).length;
  const folder = mkdtempSync(join(tmpdir(), "drover-notice-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [program] = terminationNotice([address], `http://${address}/metadata`).files ?? [];
  const files = {
    leave: program?.content ?? "",
    own: JSON.stringify({ principal: "slave", secret: "s" }),
    known: JSON.stringify({ credentials: [{ principal: "visitor", secret: "v" }] }),
    docker: `#!/bin/sh\necho "docker $*" >> ${folder}/ran\n`,
    timeout: `#!/bin/sh\necho "$1" >> ${folder}/limits\nshift\nexec "$@"\n`,
    systemctl: `#!/bin/sh\necho "systemctl $*" >> ${folder}/ran\n`,
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content, { mode: 0o755 });
  const env = {
    ...process.env,
    // The system's Python, as on a slave, starts faster than a version manager's wrapper.
    PATH: `${folder}:/usr/bin:${process.env.PATH}`,
    STATE_DIRECTORY: folder,
    MESOS_IP: address,
    MESOS_CREDENTIAL: join(folder, "own"),
    MESOS_HTTP_CREDENTIALS: join(folder, "known"),
  };
  return {
    calls,
    /** Waits until the program has acted on the current events. */
    async settled() {
      const before = polls();
      await vi.waitUntil(() => polls() >= before + 2, waitOptions);
    },
    releaseLimit: () => Number.parseInt(readFileSync(join(folder, "limits"), "utf8"), 10),
    isDrained: () => existsSync(join(folder, "drained")),
    commands: () => readFileSync(join(folder, "ran"), "utf8").trim().split("\n"),
    changes: () =>
      calls
        .filter((call) => !/GET_|^GET/.test(call))
        .map((call) => call.replace(/^(\w+ \S+) .*?"type": "(\w+)".*/, "$2")),
    start() {
      const child = spawn("python3", ["-c", withShortPauses, join(folder, "leave")], { env, stdio: "inherit" });
      onTestFinished(() => void child.kill());
      return child;
    },
  };
}

it.each(["Preempt", "Terminate", "Redeploy"])(
  "a slave with an ephemeral disk leaves the cluster on %s",
  async (type) => {
    const slave = await slaveWith([scheduled(type)], { isEphemeral: true });
    expect(await once(slave.start(), "exit")).toEqual([0, null]);
    expect(slave.changes()).toEqual([...drain, "MARK_AGENT_GONE", approval]);
    expect(slave.commands()).toEqual([releaseVolumes, "systemctl stop mesos-agent"]);
  },
);

it.each([
  ["Reboot", true],
  ["Redeploy", false],
])("a slave drains before %s, and is reactivated once the event is over", async (type, isEphemeral) => {
  const event = scheduled(type);
  const events = [event];
  const slave = await slaveWith(events, { isEphemeral });
  const beforeBoot = slave.start();
  await vi.waitUntil(() => slave.changes().includes(approval), waitOptions);
  expect(slave.commands()).toEqual([releaseVolumes]);
  beforeBoot.kill();
  Object.assign(event, { EventStatus: "Started", NotBefore: "" });
  slave.start();
  await slave.settled();
  expect(slave.changes()).toEqual([...drain, approval]);
  events.pop();
  await vi.waitUntil(() => !slave.isDrained(), waitOptions);
  expect(slave.changes()).toEqual([...drain, approval, "REACTIVATE_AGENT"]);
});

it("a slave is reactivated when its reboot is cancelled, and handles the next event", async () => {
  const events = [scheduled("Reboot")];
  const slave = await slaveWith(events);
  const exit = once(slave.start(), "exit");
  await vi.waitUntil(() => slave.changes().includes(approval), waitOptions);
  await slave.settled();
  events.pop();
  await vi.waitUntil(() => !slave.isDrained(), waitOptions);
  expect(slave.changes()).toEqual([...drain, approval, "REACTIVATE_AGENT"]);
  events.push(scheduled("Terminate", { EventId: "E2" }));
  await exit;
  expect(slave.changes()).toContain("MARK_AGENT_GONE");
});

it("a slave with an ephemeral disk stays when its redeploy is cancelled during the drain", async () => {
  const events = [scheduled("Redeploy")];
  const slave = await slaveWith(events, { isEphemeral: true, onDrain: () => void events.pop() });
  slave.start();
  await vi.waitUntil(() => slave.changes().length > drain.length, waitOptions);
  expect(slave.changes()).toEqual([...drain, "REACTIVATE_AGENT"]);
});

it("a slave drains shortly before an event that it shares, and does not approve it", async () => {
  const Resources = ["slave_3", "slave_4"];
  const events = [scheduled("Reboot", { Resources, seconds: 7 * 86_400 })];
  const slave = await slaveWith(events);
  slave.start();
  await slave.settled();
  expect(slave.changes()).toEqual([]);
  events[0] = scheduled("Reboot", { Resources });
  await slave.settled();
  expect(slave.changes()).toEqual(drain);
});

it.each([
  [30, 30],
  [7 * 86_400, 900],
])("a notice of %i s limits the drain and the release of volumes to %i s", async (seconds, limit) => {
  const slave = await slaveWith([scheduled("Reboot", { seconds })]);
  slave.start();
  await vi.waitUntil(() => slave.changes().includes(approval), waitOptions);
  expect(Number(/"seconds": (\d+)/.exec(slave.calls.join())?.[1])).toBeLessThanOrEqual(limit / 6);
  expect(slave.releaseLimit()).toBeLessThan(limit);
  expect(slave.releaseLimit()).toBeGreaterThan(limit - 25);
});
