import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CLIENTS_TABLE, COUNT_CLIENT, HAS_CLIENTS_TABLE } from "@drover/lib/haproxy";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { testApp } from "./test/marathon";
import { SmallSlave, servicePort, slaveConfig } from "./test/small-slave";

const slave = new SmallSlave();
const timeoutMs = 60_000;
let address: string;

const routesFile = () => join(slave.dir, "routes/current/routes.cfg");
const served = () => waitFor("the app", async () => (await slave.get("web")).body === "web", timeoutMs);
const healthy = () =>
  waitFor("a healthy edge", async () => (await slave.getFromEdge("/ping")).status === 200, timeoutMs);

/** Starts HAProxy until it stays up, as systemd and Docker's restart policy do. */
async function superviseProxy(): Promise<void> {
  const isUp = async () => {
    await docker("start", slave.proxy);
    return (await slave.get("any", { path: "/_drover/health" })).status === 200;
  };
  await waitFor("HAProxy to start", isUp, timeoutMs, 500);
}

/** Routes as release f103d6d generated them: they need the table `clients`. */
async function saveRoutesOfLastRelease(): Promise<void> {
  const backend = `backend http_web_0\n  mode http\n  server web.1 ${address} check inter 10s weight 100\n`;
  const frontend = `frontend port_${servicePort}\n  bind :${servicePort}\n${COUNT_CLIENT}  default_backend http_web_0\n`;
  await writeFile(routesFile(), backend + frontend);
}

beforeAll(async () => {
  await slave.start();
  address = await slave.startTask("web");
}, 300_000);
beforeEach(async () => {
  for (const marathon of slave.marathons) {
    marathon.isAvailable = true;
    marathon.change([testApp("/web", servicePort, [address])]);
  }
  await served();
  await healthy();
}, 2 * timeoutMs);
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") console.error(await slave.logs());
});
afterAll(() => slave.stop(), timeoutMs);

/** Stops both containers and makes Marathon unavailable until the next test. */
async function powerOff(): Promise<void> {
  await docker("kill", slave.edge, slave.proxy);
  for (const marathon of slave.marathons) marathon.isAvailable = false;
}

it("serves the previous release's saved routes before Marathon answers", async () => {
  await powerOff();
  await saveRoutesOfLastRelease();
  await docker("start", slave.edge);
  await waitFor("the edge", () => slave.getFromEdge("/ping"), timeoutMs);
  await superviseProxy();
  expect((await slave.get("any", { port: slave.ports.service })).body).toBe("web");
});

it("starts without Marathon when the saved routes, map and server state are damaged", async () => {
  await powerOff();
  await writeFile(routesFile(), "backend web\n  keyword-of-another-release\n");
  await writeFile(join(slave.dir, "routes/current/hosts.map"), Buffer.alloc(100));
  await writeFile(join(slave.dir, "routes/server-state"), "9\nnot a server\n");
  await docker("start", slave.edge);
  await superviseProxy();
  expect((await slave.get("web")).status).toBe(404);
});

it("starts without Marathon when another program has taken a saved service port", async () => {
  await powerOff();
  await docker("start", slave.edge);
  const node = (script: string) => [slave.edge, "node", "-e", script];
  await docker(
    "exec",
    "--detach",
    ...node(`require("http").createServer((_, r) => r.end("other")).listen(${servicePort})`),
  );
  const isTaken = async () => (await slave.get("any", { port: slave.ports.service })).body === "other";
  await waitFor("the other program", isTaken, timeoutMs);
  await superviseProxy();
  expect((await slave.get("web")).status).toBe(404);
  // Restarting kills the other program.
  await docker("restart", "--time=0", slave.edge);
});

it("recovers an HAProxy whose older configuration lacks a table that the saved routes need", async () => {
  await docker("kill", slave.edge, slave.proxy);
  const older = slaveConfig
    .replace(CLIENTS_TABLE, "")
    .replace(COUNT_CLIENT, "")
    .replace(`  setenv ${HAS_CLIENTS_TABLE} 1\n`, "");
  await writeFile(join(slave.dir, "haproxy.cfg"), older);
  await saveRoutesOfLastRelease();
  await docker("start", slave.edge);
  await superviseProxy();
  // An upgrade replaces HAProxy only after the edge's health gate has passed.
  await healthy();
  await served();
  expect(await readFile(routesFile(), "utf8")).toContain(`bind :${servicePort}`);
});
