import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MesosMasters } from "@drover/lib/test/mesos-masters";
import { MesosAgent } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, afterEach, beforeAll, test } from "vitest";
import { buildClientImage } from "../client-image";
import { installNpmClient } from "../npm-client";
import { ClientProcess } from "./client-process";

const TASKS = "2";
/** Packages are fetched and compiled the first time. */
const LIMIT_MS = 600_000;
/** The libraries wait up to 10 s before they try again. */
const RETURN_LIMIT_MS = 60_000;

const directory = mkdtempSync(join(tmpdir(), "mesos-clients-"));
let zookeeper: TestZookeeper;
let masters: MesosMasters;
let agent: MesosAgent;

beforeAll(async () => {
  zookeeper = await startZookeeper("clients");
  const zk = `zk://${zookeeper.server}/mesos`;
  masters = await MesosMasters.start(zk);
  agent = await MesosAgent.create(await mesosPrograms(), { MESOS_MASTER: zk });
  agent.start();
}, 120_000);

afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(masters.logs() + agent.output);
});

afterAll(async () => {
  await agent?.remove();
  await masters?.remove();
  await zookeeper?.remove();
  rmSync(directory, { recursive: true, force: true });
}, 30_000);

/** Tasks run, the leading master is killed, the client is back under its id, and hears that its tasks have ended. */
async function finishOverFailover(start: (command: string) => Promise<ClientProcess>): Promise<void> {
  const mayEnd = join(mkdtempSync(join(directory, "client-")), "may-end");
  const client = await start(`until [ -e ${mayEnd} ]; do sleep 0.2; done`);
  try {
    const [subscribed] = await client.heard(/^SUBSCRIBED /, 1, RETURN_LIMIT_MS);
    const running = await client.heard(/ TASK_RUNNING$/, Number(TASKS), RETURN_LIMIT_MS);
    await masters.killLeader();
    await masters.restart();
    await client.heard(new RegExp(`^${subscribed}$`), 2, RETURN_LIMIT_MS);
    writeFileSync(mayEnd, "");
    for (const line of running) {
      await client.heard(new RegExp(`^${line.replace("RUNNING", "FINISHED")}$`), 1, RETURN_LIMIT_MS);
    }
  } finally {
    await client.stop();
  }
}

/** Starts a client's image on this computer's network, where it finds the masters and the agent finds it. */
async function startImage(language: string, ...args: string[]): Promise<ClientProcess> {
  const image = await buildClientImage(join(__dirname, language));
  const flags = ["run", "--rm", "--init", "--network", "host", "--label", "drover.test=clients"];
  return ClientProcess.start("docker", [...flags, image, ...args]);
}

/** The library leaves it to its supervisor to start it again when a master is lost. */
const supervise = 'until node "$@"; do sleep 0.5; done';

test(
  "npm: mesos-framework runs tasks to their end over a failover",
  () =>
    finishOverFailover(async (command) => {
      const folder = await installNpmClient(join(__dirname, "node"), "mesos-framework");
      const { port } = await masters.leader();
      const program = [join(folder, "run.js"), TASKS, command, "127.0.0.1", String(port), zookeeper.server];
      return ClientProcess.start("sh", ["-c", supervise, "supervisor", ...program]);
    }),
  LIMIT_MS,
);

test.each([
  ["PyPI: mesoshttp", "python"],
  ["Maven Central: mesos-rxjava", "java"],
])(
  "%s runs tasks to their end over a failover",
  (_, language) => finishOverFailover((command) => startImage(language, TASKS, command, ...masters.urls)),
  LIMIT_MS,
);

test(
  "Go: mesos-go runs tasks to their end by an executor of its own, which the agent fetches",
  async () => {
    const { url } = await masters.leader();
    const client = await startImage("go", "-url", `${url}/api/v1/scheduler`, "-tasks", TASKS, "-cpu", "0.1");
    try {
      await client.heard(/mission accomplished/, 1, RETURN_LIMIT_MS);
    } finally {
      await client.stop();
    }
  },
  LIMIT_MS,
);
