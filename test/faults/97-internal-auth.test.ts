import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { marathonPort, mesosAgentPort, mesosMasterPort } from "@drover/lib/ports";
import { expect, it, onTestFinished } from "vitest";
import { WebSocket } from "ws";
import { backendDir } from "../../cli/host/paths";
import { configFile, outputs } from "../../cli/pulumi/stack";
import type { Logins } from "../../components/auth/logins";
import { ownFrameworks } from "../../stacks/internal-auth";
import { pulumi, run, succeeded } from "../cluster/support/cli";
import { docker } from "../cluster/support/engine";
import { FrontDoor } from "../cluster/support/front-door";
import { Load } from "../cluster/support/load";
import { demoNginxFile } from "../cluster/support/local";
import { until } from "../cluster/support/until";
import { Outages } from "./support/outages";
import {
  core,
  on,
  pages,
  presentLogins,
  readableTrees,
  readsRegistry,
  secretsOf,
  slave,
  stack,
  statusOf,
} from "./support/secure";

const drover = (...words: string[]) => succeeded(run("./drover", words, { timeoutSeconds: 1100 }));
const frontDoor = async () => new FrontDoor(await outputs(stack));
const committed = readFileSync(configFile(stack), "utf8");

async function taskIds(): Promise<string[]> {
  const { tasks } = await (await frontDoor()).marathon<{ tasks: { id: string }[] }>("/v2/apps/demo-nginx/tasks");
  return tasks.map(({ id }) => id).sort();
}

/** Every service lets these passwords in, or none does. */
async function expectAccess(logins: Logins | undefined, isLetIn: boolean): Promise<void> {
  for (const [url, role] of Object.entries(pages))
    expect.soft(await statusOf(url, logins?.of(role)), url).toBe(isLetIn ? 200 : 401);
  for (const name of ownFrameworks) {
    const known = logins?.framework(name);
    const login = known && { user: known.principal, password: known.secret };
    // Who is let in is sent to the leader, or told that the call is empty.
    const status = await statusOf(`${core}:${mesosMasterPort}/api/v1/scheduler`, login, "POST");
    expect.soft(isLetIn ? [307, 400] : [401], `the framework ${name}`).toContain(status);
  }
  expect.soft(await readsRegistry(logins), "the registry").toBe(isLetIn);
  const trees = await readableTrees(logins ? [logins.of("core"), logins.of("slave")] : []);
  expect(trees).toEqual(isLetIn ? ["/mesos", "/marathon", "/chronos", "/drover/volumes"] : ["/mesos"]);
}

it("a cluster with passwords inside comes up", async () => {
  await drover("up", stack);
});

it("it is well, and does what `drover verify` tries", async () => {
  await drover("deploy", demoNginxFile, "-e", stack);
  await drover("verify", stack);
  // Its limits are short, and a busy computer is not a broken cluster.
  await until("all to be well", 60, () => drover("status", stack));
});

it("each service refuses who has no password", async () => {
  await expectAccess(undefined, false);
  await expectAccess(await presentLogins(), true);
});

it("a slave deploys nothing, and nobody speaks to an agent in a master's name", async () => {
  const logins = await presentLogins();
  const held = [logins.of("slave"), logins.of("visitor")];
  for (const login of held) expect(await statusOf(`${core}:${marathonPort}/v2/apps`, login, "POST")).toBe(401);
  expect(await readableTrees(held)).toEqual(["/mesos", "/drover/volumes"]);
  const message = `-H 'Libprocess-From: master@${core}:${mesosMasterPort}' '${slave}:${mesosAgentPort}/slave(1)/mesos.internal.RunTaskMessage'`;
  expect(await on("slave-000", `curl -s -m 30 -d '' ${message}`)).toContain("IP address validation failed");
});

it("ZooKeeper's members speak TLS, and only with each other", async () => {
  expect(await on("ops110", `curl -ksSv -m 30 https://${core}:3888 2>&1 || true`)).toMatch(
    /Request CERT.*curl: \((35|56)\)/s,
  );
});

it("logs, names, pulls, pods and the console's shell work", async () => {
  await drover("logs", "demo-nginx", "-e", stack);
  expect(await on("slave-000", "getent hosts demo-nginx.marathon.mesos")).toContain(slave);
  expect(await on("slave-000", "docker pull docker.marathon.mesos:5000/none 2>&1 || true")).toContain(
    "manifest unknown",
  );

  const door = await frontDoor();
  const containers = [{ name: "one", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 1000" } } }];
  await door.marathon("/v2/pods", { method: "POST", body: { id: "/pod", containers, networks: [{ mode: "host" }] } });
  onTestFinished(() => door.marathon("/v2/pods/pod?force=true", { method: "DELETE" }));
  await until(
    "the pod",
    90,
    async () => (await door.marathon<{ status: string }>("/v2/pods/pod::status")).status === "STABLE" || undefined,
  );

  const { endpoints, credentials, caCertificate, frontDoorAddress } = await outputs(stack);
  const [task] = await taskIds();
  const options = {
    origin: endpoints.frontDoor,
    auth: `${credentials.username}:${credentials.password}`,
    ca: caCertificate,
    lookup: fixedLookup(frontDoorAddress),
  };
  const shell = new WebSocket(`${endpoints.frontDoor}/api/shell/demo-nginx?task=${task}`, options);
  let shown = "";
  shell
    .on("open", () => shell.send(Buffer.from("echo answer $((6 * 7)); exit\n")))
    .on("message", (part) => {
      shown += part;
    });
  await once(shell, "close", { signal: AbortSignal.timeout(120_000) });
  expect(shown).toContain("answer 42");
});

it("no password or key is in the state, user data, logs, process lists, `docker inspect` or a diagnosis", async () => {
  const secrets = await secretsOf(await presentLogins());
  const expectNone = (text: string, where: string) => {
    expect(text.length, where).toBeGreaterThan(1000);
    expect
      .soft(
        secrets.filter((secret) => text.includes(secret)),
        where,
      )
      .toEqual([]);
  };
  expectNone(readFileSync(join(backendDir, ".pulumi", "stacks", "drover", `${stack}.json`), "utf8"), "the state");
  const inside =
    "for id in $(docker ps -aq); do docker logs $id 2>&1; docker inspect $id; done; ps axeww; journalctl; cat /var/lib/cloud/instance/user-data.txt";
  for (const { hostname } of (await outputs(stack)).machines) {
    expectNone((await on(hostname, inside)) + (await docker("inspect", `drover-${stack}-${hostname}`)), hostname);
  }
  const door = await frontDoor();
  expectNone(JSON.stringify([await door.mesos("/state"), await door.marathon("/config")]), "what services tell");
  const archive = (await drover("diagnose", stack)).stdout.trim();
  onTestFinished(() => rmSync(archive));
  const { stdout } = await succeeded(run("tar", ["-xzOf", archive]));
  expectNone(stdout, "the diagnosis");
  expect(stdout.includes("Nothing is missing.")).toBe(true);
});

it("the switch cannot be flipped", async () => {
  const before = readFileSync(configFile(stack), "utf8");
  onTestFinished(() => writeFileSync(configFile(stack), before));
  await succeeded(pulumi(["config", "set", "internalAuth", "false", "-s", stack]));
  expect((await pulumi(["preview", "-s", stack])).output).toContain("this cluster was made with passwords inside");
});

it("a rotation fails no request and ends no task; then the old passwords are refused", async () => {
  const [old, tasks] = [await presentLogins(), await taskIds()];
  for (const step of [1, 2, 3]) {
    // Each step's users know the authorities that there were before it.
    const door = await frontDoor();
    const load = new Load(door, "demo-nginx", 1100);
    const failedWrites: string[] = [];
    const outages = new Outages({
      marathon: () => door.marathon("/v2/apps/demo-nginx"),
      mesos: () => door.mesos("/state-summary"),
      write: () =>
        on("slave-000", "date | dd of=/mnt/gv0/rotation conv=fsync status=none").catch((error) =>
          failedWrites.push(`${new Date().toISOString()} ${error}`),
        ),
    });
    await drover("rotate", stack).finally(() => Promise.all([load.stop(), outages.stop()]));
    const { marathon, mesos } = outages.totalSeconds;
    console.log(`step ${step}: ${load.failures.length} of ${load.requests} requests failed`);
    console.log(`step ${step}: Marathon did not answer for ${marathon} s, Mesos for ${mesos} s`);
    expect.soft([...load.failures, ...failedWrites]).toEqual([]);
  }
  expect.soft(await taskIds()).toEqual(tasks);
  await expectAccess(old, false);
  await expectAccess(await presentLogins(), true);
}, 3_600_000);

it("a backup comes back, as closed as it was", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-secure-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await drover("backup", join(folder, "backup"), stack);
  await drover("restore", join(folder, "backup"), stack, "--yes");
  expect(await readableTrees([])).toEqual(["/mesos"]);
  await drover("verify", stack);
});

it("it goes down", async () => {
  await drover("down", stack, "--yes");
  writeFileSync(configFile(stack), committed);
});
