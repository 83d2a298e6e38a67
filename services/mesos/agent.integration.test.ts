import { writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { RecordDecoder } from "@drover/lib/mesos/recordio";
import { MesosAgent, MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { Commands } from "./test/commands";

let master: MesosMaster;
let agent: MesosAgent;
let commands: Commands;

beforeAll(async () => {
  const programs = await mesosPrograms();
  master = await MesosMaster.start(programs, { MESOS_REGISTRY: "in_memory" });
  agent = await MesosAgent.create(programs, {
    MESOS_MASTER: `127.0.0.1:${master.port}`,
    MESOS_CONTAINERIZERS: "mesos",
    MESOS_FIREWALL_RULES: JSON.stringify({ disabled_endpoints: { paths: ["/slave(1)/flags"] } }),
  });
  agent.start();
  commands = new Commands(`127.0.0.1:${master.port}`);
}, 600_000);

afterAll(async () => {
  await commands?.end();
  await agent?.remove();
  await master?.end("SIGKILL");
}, 30_000);

afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(`${master.output}\n${agent.output}`);
});

/** Posts a call that streams a container's output, and returns the output when the container exits. */
function outputOf(call: object, onOutput = () => {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = {
      "Content-Type": "application/json",
      Accept: "application/recordio",
      "Message-Accept": "application/json",
    };
    const post = request(`${agent.url}/api/v1`, { method: "POST", headers, timeout: 30_000 }, (response) => {
      const decoder = new RecordDecoder();
      let text = "";
      response
        .on("error", reject)
        .on("end", () => (response.statusCode === 200 ? resolve(text) : reject(new Error(text))));
      response.on("data", (chunk: Buffer) => {
        if (response.statusCode !== 200) text += chunk;
        else {
          for (const record of decoder.push(chunk)) {
            text += Buffer.from(JSON.parse(record).data?.data ?? "", "base64");
            if (text !== "") onOutput();
          }
        }
      });
    });
    post
      .on("error", reject)
      .on("timeout", () => post.destroy(new Error(`no output for 30 s: ${JSON.stringify(call)}`)));
    post.end(JSON.stringify(call));
  });
}

it("a task survives an agent crash and is recovered", async () => {
  const { container_status } = await commands.run("long-running", "exec sleep 600");
  await agent.end("SIGKILL");
  agent.start();
  await waitFor("the agent", async () => (await agent.get("/health")).status === 200, 30_000);
  const containers = () => agent.json<{ container_id: string }[]>("/containers").catch(() => []);
  await waitFor("its container", async () => (await containers()).length === 1, 30_000);
  expect(await containers()).toMatchObject([{ container_id: container_status?.container_id?.value }]);
  await commands.kill("long-running");
  await commands.state("long-running", "TASK_KILLED");
}, 120_000);

it("--firewall_rules blocks the listed paths", async () => {
  expect((await agent.get("/flags")).status).toBe(403);
});

it("an attached client receives a container's output", async () => {
  const { container_status } = await commands.run("parent", "exec sleep 600");
  const container_id = { value: "attached", parent: { value: container_status?.container_id?.value } };
  const stop = join(agent.workDir, "stop");
  const command = { value: `until [ -e ${stop} ]; do echo line; sleep 0.1; done`, shell: true };
  const launch_nested_container = { container_id, command, container: { type: "MESOS", tty_info: {} } };
  expect((await agent.call({ type: "LAUNCH_NESTED_CONTAINER", launch_nested_container })).status).toBe(200);
  const attach = { type: "ATTACH_CONTAINER_OUTPUT", attach_container_output: { container_id } };
  expect(await outputOf(attach, () => writeFileSync(stop, ""))).toContain("line");
}, 60_000);

it("a nested container session streams stdout and stderr", async () => {
  const { container_status } = await commands.run("host", "exec sleep 600");
  const parent = { value: container_status?.container_id?.value };
  expect((await agent.get("/containerizer/debug")).status).toBe(200);
  const container_id = { value: "session", parent };
  const command = { value: "echo out; echo err >&2", shell: true };
  const session = { container_id, command, container: { type: "MESOS" } };
  const output = await outputOf({ type: "LAUNCH_NESTED_CONTAINER_SESSION", launch_nested_container_session: session });
  expect(output.split("\n").sort()).toEqual(["", "err", "out"]);
}, 60_000);
