import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { basicHeader } from "@drover/lib/credentials";
import { MesosAgent, MesosMaster } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from "vitest";
import { fetchAgentResources } from "../../services/marathon/leader/agent-resources";
import { Commands } from "../../services/mesos/test/commands";
import { environmentOf } from "../../stacks/environment";
import { terminationNotice } from "../../templates/azure/termination-notice";
import { environmentFrom, shipped } from "../../test/engine/support/environment";
import { Logins, loginsFolder, type Role } from "./logins";
import { slaveAuth, slaveFiles } from "./machines";
import { masterAcls, masterAuthEnv, masterCredentials, mesosCredential } from "./mesos-acls";

const folder = mkdtempSync(join(tmpdir(), "drover-logins-"));
const environment = environmentOf("test", {
  "drover:cloud": "docker",
  "drover:slaves": "1",
  "drover:frameworks": '{"guest":{}}',
});
const [former, present] = [
  { generation: 0, secret: "former" },
  { generation: 1, secret: "present" },
];
const logins = new Logins([present, former]);
const as = (role: Role) => ({ Authorization: basicHeader(logins.of(role, former)) });

let master: MesosMaster;
let agent: MesosAgent;

/** Writes a program's files, and returns its settings with their real paths. */
function placed(env: Record<string, string>, files: Record<string, string>): Record<string, string> {
  const own = mkdtempSync(join(folder, "of-"));
  for (const [path, content] of Object.entries(files)) writeFileSync(join(own, basename(path)), content);
  return JSON.parse(JSON.stringify(env).replaceAll(loginsFolder, own));
}

function framework(credentials?: { principal: string; secret: string }): Commands {
  const commands = new Commands(`127.0.0.1:${master.port}`, "*", credentials);
  onTestFinished(() => commands.end());
  return commands;
}

beforeAll(async () => {
  const programs = await mesosPrograms();
  const files = {
    acls: JSON.stringify(masterAcls(environment, logins)),
    credentials: JSON.stringify(masterCredentials(environment, logins)),
  };
  master = await MesosMaster.start(programs, { MESOS_REGISTRY: "in_memory", ...placed(masterAuthEnv, files) });
  const onSlave = placed(slaveAuth.agent, await slaveFiles(environment, logins));
  agent = await MesosAgent.create(programs, {
    MESOS_MASTER: `127.0.0.1:${master.port}`,
    MESOS_CONTAINERIZERS: "mesos",
    ...onSlave,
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

it("Marathon finds the valid secret and runs tasks as root; no slave or other framework can tear it down", async () => {
  const { principal, secret } = logins.framework("marathon");
  await framework({ principal, secret: `${logins.framework("marathon", former).secret}\n${secret}` }).run(
    "one",
    "sleep 100",
  );
  const { tasks } = (await (await master.get("/tasks", as("reader"))).json()) as { tasks: { framework_id: string }[] };
  const call = { type: "TEARDOWN", teardown: { framework_id: { value: tasks[0]?.framework_id } } };
  for (const role of ["slave", "reader"] as const)
    expect((await master.post("/api/v1", call, as(role))).status).toBe(403);
  expect((await master.post("/api/v1", call, as("visitor"))).status).toBe(401);
  const guest = logins.framework("guest");
  const asGuest = { Authorization: basicHeader({ user: guest.principal, password: guest.secret }) };
  expect((await master.post("/api/v1", call, asGuest)).status).toBe(403);
});

it("Marathon can list the agents' reservations, and other frameworks cannot", async () => {
  const reservedRoles = async (name: string): Promise<string[]> => {
    const { principal, secret } = logins.framework(name);
    const rotating = { principal, secret: `${logins.framework(name, former).secret}\n${secret}` };
    const agents = await fetchAgentResources(`http://127.0.0.1:${master.port}`, rotating);
    return agents.flatMap(({ resources }) =>
      resources.flatMap(({ reservations = [] }) => reservations.flatMap(({ role }) => role ?? [])),
    );
  };
  const agentId = await waitFor(
    "the agent",
    async () => {
      const { slaves } = (await (await master.get("/slaves", as("reader"))).json()) as { slaves: { id: string }[] };
      return slaves[0]?.id;
    },
    60_000,
  );
  const reservations = [{ type: "DYNAMIC", role: "shop", principal: logins.of("core", former).user }];
  const resources = [{ name: "mem", type: "SCALAR", scalar: { value: 1 }, reservations }];
  const call = { type: "RESERVE_RESOURCES", reserve_resources: { agent_id: { value: agentId }, resources } };
  expect((await master.post("/api/v1", call, as("core"))).status).toBe(202);
  await waitFor("the reservation", async () => (await reservedRoles("marathon")).includes("shop"));
  expect(await reservedRoles("guest")).toEqual([]);
});

it("a slave may make the calls for Azure's maintenance only on Azure", async () => {
  const program = terminationNotice([]).files?.[0]?.content ?? "";
  const calls = [...program.matchAll(/mesos\("(\w+)"/g)].map(([, type = ""]) => type);
  expect(calls).toContain("REACTIVATE_AGENT");
  const files = {
    acls: JSON.stringify(masterAcls(environmentFrom("azure", shipped("azure")), logins)),
    credentials: JSON.stringify(masterCredentials(environment, logins)),
  };
  const settings = { MESOS_REGISTRY: "in_memory", ...placed(masterAuthEnv, files) };
  const onAzure = await MesosMaster.start(await mesosPrograms(), settings);
  onTestFinished(async () => void (await onAzure.end("SIGKILL")));
  await waitFor("the election", async () => (await onAzure.post("/api/v1", { type: "GET_AGENTS" }, as("core"))).ok);

  for (const type of calls) {
    // The master authorizes a call before it looks for the agent.
    const call = { type, [type.toLowerCase()]: { agent_id: { value: "unknown" } } };
    expect([400, 404], type).toContain((await onAzure.post("/api/v1", call, as("slave"))).status);
    expect((await master.post("/api/v1", call, as("slave"))).status, type).toBe(403);
  }
});

it("an agent without credentials cannot register", async () => {
  const stranger = await MesosAgent.create(await mesosPrograms(), {
    MESOS_MASTER: `127.0.0.1:${master.port}`,
    MESOS_CONTAINERIZERS: "mesos",
  });
  onTestFinished(() => stranger.remove());
  stranger.start();
  await waitFor("the refusal", () => master.output.includes(`:${stranger.port} because it is not authenticated`));
});

it("a third-party framework runs tasks as root only with permission", async () => {
  const guest = framework(logins.framework("guest"));
  guest.run("as-root", "true").catch(() => {});
  expect((await guest.state("as-root", "TASK_ERROR")).reason).toBe("REASON_TASK_UNAUTHORIZED");
});

it("a slave's credentials can neither register a framework nor launch a container on an agent", async () => {
  for (const credentials of [undefined, mesosCredential(logins.of("slave")), mesosCredential(logins.of("visitor"))]) {
    const refused = framework(credentials);
    expect(await waitFor("the refusal", () => refused.refusal)).toMatch(/401|authorized/i);
  }
  const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }];
  const launch = {
    type: "LAUNCH_CONTAINER",
    launch_container: { container_id: { value: "own" }, command: { value: "true" }, resources },
  };
  expect((await agent.call(launch, as("slave").Authorization)).status).toBe(401);
  expect((await agent.call(launch, as("visitor").Authorization)).status).toBe(403);
});
