import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MesosAgent, MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { Commands } from "./test/commands";

const folder = mkdtempSync(join(tmpdir(), "mesos-operators-"));
const operator = { principal: "operator", secret: "o" };
const guest = { principal: "guest", secret: "g" };
const node = { principal: "node", secret: "n" };
const any = { type: "ANY" };
/** The guest may read, and run tasks in the role `play`. Everything else requires the operator. */
const acls = {
  permissive: false,
  register_agents: [{ principals: { values: ["node"] }, agents: any }],
  register_frameworks: [
    { principals: { values: ["operator"] }, roles: any },
    { principals: { values: ["guest"] }, roles: { values: ["play"] } },
  ],
  run_tasks: [{ principals: any, users: any }],
  teardown_frameworks: [{ principals: any, framework_principals: any }],
  get_quotas: [{ principals: any, roles: any }],
  view_roles: [{ principals: any, roles: any }],
  ...Object.fromEntries(
    [
      ["update_quotas", "roles"],
      ["update_weights", "roles"],
      ["update_maintenance_schedules", "machines"],
      ["get_maintenance_schedules", "machines"],
      ["drain_agents", "agents"],
    ].map(([action, objects = ""]) => [action, [{ principals: { values: ["operator"] }, [objects]: any }]]),
  ),
};

let master: MesosMaster;
let agent: MesosAgent;

function file(name: string, content: object): string {
  writeFileSync(join(folder, name), JSON.stringify(content), { mode: 0o600 });
  return join(folder, name);
}

beforeAll(async () => {
  const programs = await mesosPrograms();
  master = await MesosMaster.start(programs, {
    MESOS_REGISTRY: "in_memory",
    MESOS_CREDENTIALS: file("credentials", { credentials: [operator, guest, node] }),
    MESOS_ACLS: `file://${file("acls", acls)}`,
    MESOS_AUTHENTICATE_AGENTS: "true",
    MESOS_AUTHENTICATE_HTTP_READONLY: "true",
    MESOS_AUTHENTICATE_HTTP_READWRITE: "true",
    MESOS_AUTHENTICATE_HTTP_FRAMEWORKS: "true",
    MESOS_HTTP_FRAMEWORK_AUTHENTICATORS: "basic",
  });
  agent = await MesosAgent.create(programs, {
    MESOS_MASTER: `127.0.0.1:${master.port}`,
    MESOS_CREDENTIAL: file("credential", node),
  });
  agent.start();
}, 600_000);

afterAll(async () => {
  await agent?.remove();
  await master?.end("SIGKILL");
  rmSync(folder, { recursive: true });
}, 30_000);

afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(`${master.output}\n${agent.output}`);
});

/** Calls the operator API. */
async function call({ principal, secret }: typeof operator, type: string, body: object = {}) {
  const Authorization = `Basic ${Buffer.from(`${principal}:${secret}`).toString("base64")}`;
  const headers = { Authorization, Accept: "application/json" };
  const response = await master.post("/api/v1", { type, [type.toLowerCase()]: body }, headers);
  const text = await response.text();
  return { status: response.status, body: text.startsWith("{") ? JSON.parse(text)[type.toLowerCase()] : text };
}

it("requires authentication, and enforces the ACLs for frameworks", async () => {
  expect((await master.get("/state")).status).toBe(401);
  expect((await call({ ...guest, secret: "wrong" }, "GET_AGENTS")).status).toBe(401);
  await waitFor("the agent", async () => (await call(guest, "GET_AGENTS")).body.agents?.length === 1, 30_000);
  const [allowed, refused] = ["play", "work"].map((role) => new Commands(`127.0.0.1:${master.port}`, role, guest));
  await allowed?.run("allowed", "sleep 600");
  expect(await waitFor("the rejection", () => refused?.refusal, 30_000)).toContain("Not authorized");
  await allowed?.end();
  await refused?.end();
}, 120_000);

it("only the operator may change weights and quotas, schedule maintenance and drain agents", async () => {
  const weights = { weight_infos: [{ role: "play", weight: 2.5 }] };
  expect((await call(guest, "UPDATE_WEIGHTS", weights)).status).toBe(403);
  expect((await call(operator, "UPDATE_WEIGHTS", weights)).status).toBe(200);
  expect((await call(operator, "GET_WEIGHTS")).body).toEqual(weights);

  const quota = { quota_configs: [{ role: "play", limits: { cpus: { value: 1 } } }] };
  expect((await call(guest, "UPDATE_QUOTA", quota)).status).toBe(403);
  expect((await call(operator, "UPDATE_QUOTA", quota)).status).toBe(200);
  expect((await call(guest, "GET_QUOTA")).body.status.configs).toMatchObject(quota.quota_configs);

  const machine = { hostname: "127.0.0.1", ip: "127.0.0.1" };
  const unavailability = { start: { nanoseconds: Date.now() * 1_000_000 + 3.6e12 } };
  const schedule = { schedule: { windows: [{ machine_ids: [machine], unavailability }] } };
  expect((await call(operator, "UPDATE_MAINTENANCE_SCHEDULE", schedule)).status).toBe(200);
  expect((await call(operator, "GET_MAINTENANCE_SCHEDULE")).body.schedule.windows[0].machine_ids).toEqual([machine]);
  // An agent with a maintenance window cannot also be drained.
  expect((await call(operator, "UPDATE_MAINTENANCE_SCHEDULE", { schedule: { windows: [] } })).status).toBe(200);

  const agents = async () => (await call(operator, "GET_AGENTS")).body.agents;
  const agent_id = (await agents())[0].agent_info.id;
  expect((await call(guest, "DRAIN_AGENT", { agent_id })).status).toBe(403);
  expect((await call(operator, "DRAIN_AGENT", { agent_id })).status).toBe(200);
  await waitFor("the drained agent", async () => (await agents())[0].drain_info?.state === "DRAINED", 30_000);
}, 120_000);
