import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MesosMasters } from "@drover/lib/test/mesos-masters";
import { MesosAgent } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { startZookeeper, type TestZookeeper } from "@drover/lib/test/zookeeper";
import { afterAll, afterEach, beforeAll, it } from "vitest";
import { buildClientImage } from "../client-image";
import { installNpmClient } from "../npm-client";
import { ClientProcess } from "./client-process";

const TASKS = "2";
/** The first run downloads and compiles packages. */
const TIMEOUT_MS = 600_000;
/** The libraries wait up to 10 s before they retry. */
const EVENT_TIMEOUT_MS = 60_000;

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

/** Starts tasks and kills the leading master. The client must resubscribe with its id and see its tasks finish. */
async function finishAcrossFailover(start: (command: string) => Promise<ClientProcess>): Promise<void> {
  const mayEnd = join(mkdtempSync(join(directory, "client-")), "may-end");
  const client = await start(`until [ -e ${mayEnd} ]; do sleep 0.2; done`);
  try {
    const [subscribed] = await client.waitForLines(/^SUBSCRIBED /, 1, EVENT_TIMEOUT_MS);
    const running = await client.waitForLines(/ TASK_RUNNING$/, Number(TASKS), EVENT_TIMEOUT_MS);
    await masters.killLeader();
    await masters.restart();
    await client.waitForLines(new RegExp(`^${subscribed}$`), 2, EVENT_TIMEOUT_MS);
    writeFileSync(mayEnd, "");
    for (const line of running) {
      await client.waitForLines(new RegExp(`^${line.replace("RUNNING", "FINISHED")}$`), 1, EVENT_TIMEOUT_MS);
    }
  } finally {
    await client.stop();
  }
}

/** Starts a client on the host network, so that it can reach the masters and the agent can reach it. */
async function startImage(language: string, ...args: string[]): Promise<ClientProcess> {
  const image = await buildClientImage(join(__dirname, language));
  const flags = ["run", "--rm", "--init", "--network", "host", "--label", "drover.test=clients"];
  return ClientProcess.start("docker", [...flags, image, ...args]);
}

/** The library expects a supervisor to restart it after losing its master. */
const supervise = 'until node "$@"; do sleep 0.5; done';

it(
  "npm: mesos-framework completes its tasks across a master failover",
  () =>
    finishAcrossFailover(async (command) => {
      const folder = await installNpmClient(join(__dirname, "node"), "mesos-framework");
      const { port } = await masters.leader();
      const program = [join(folder, "run.js"), TASKS, command, "127.0.0.1", String(port), zookeeper.server];
      return ClientProcess.start("sh", ["-c", supervise, "supervisor", ...program]);
    }),
  TIMEOUT_MS,
);

it.each([
  ["PyPI: mesoshttp", "python"],
  ["Maven Central: mesos-rxjava", "java"],
])(
  "%s completes its tasks across a master failover",
  (_, language) => finishAcrossFailover((command) => startImage(language, TASKS, command, ...masters.urls)),
  TIMEOUT_MS,
);

it(
  "Go: mesos-go completes its tasks with a custom executor that the agent fetches",
  async () => {
    const { url } = await masters.leader();
    const client = await startImage("go", "-url", `${url}/api/v1/scheduler`, "-tasks", TASKS, "-cpu", "0.1");
    try {
      await client.waitForLines(/mission accomplished/, 1, EVENT_TIMEOUT_MS);
    } finally {
      await client.stop();
    }
  },
  TIMEOUT_MS,
);
