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
import { docker, dockerObjectsOf } from "../cluster/support/engine";
import { Load } from "../cluster/support/load";
import { demoNginxFile } from "../cluster/support/local";
import { PublicEndpoint } from "../cluster/support/public-endpoint";
import { until } from "../cluster/support/until";
import { Outages } from "./support/outages";
import {
  core,
  currentLogins,
  on,
  pages,
  readableTrees,
  readsRegistry,
  secretsOf,
  slave,
  stack,
  statusOf,
} from "./support/secure";

const drover = (...words: string[]) => succeeded(run("./drover", words, { timeoutSeconds: 1100 }));
const currentEndpoint = async () => new PublicEndpoint(await outputs(stack));

async function taskIds(): Promise<string[]> {
  const { tasks } = await (await currentEndpoint()).marathon<{ tasks: { id: string }[] }>("/v2/apps/demo-nginx/tasks");
  return tasks.map(({ id }) => id).sort();
}

/** Checks that every service accepts these credentials, or that none does. */
async function expectAccess(logins: Logins | undefined, isAllowed: boolean): Promise<void> {
  for (const [url, role] of Object.entries(pages))
    expect.soft(await statusOf(url, logins?.of(role)), url).toBe(isAllowed ? 200 : 401);
  for (const name of ownFrameworks) {
    const known = logins?.framework(name);
    const login = known && { user: known.principal, password: known.secret };
    // An authenticated client is redirected to the leader, or told that the call is empty.
    const status = await statusOf(`${core}:${mesosMasterPort}/api/v1/scheduler`, login, "POST");
    expect.soft(isAllowed ? [307, 400] : [401], `the framework ${name}`).toContain(status);
  }
  expect.soft(await readsRegistry(logins), "the registry").toBe(isAllowed);
  const trees = await readableTrees(logins ? [logins.of("core"), logins.of("slave")] : []);
  expect(trees).toEqual(isAllowed ? ["/mesos", "/marathon", "/chronos", "/drover/volumes"] : ["/mesos"]);
}

it("a cluster with internal authentication starts", async () => {
  await drover("up", stack);
});

it("the cluster is healthy and passes `drover verify`", async () => {
  await drover("deploy", demoNginxFile, "-e", stack);
  await drover("verify", stack);
  // `status` has short timeouts, which a busy host can exceed.
  await until("a healthy cluster", 60, () => drover("status", stack));
});

it("every service rejects requests without credentials", async () => {
  await expectAccess(undefined, false);
  await expectAccess(await currentLogins(), true);
});

it("a slave's credentials cannot deploy, and agents reject messages that claim to be from a master", async () => {
  const logins = await currentLogins();
  const slaveLogins = [logins.of("slave"), logins.of("visitor")];
  for (const login of slaveLogins) expect(await statusOf(`${core}:${marathonPort}/v2/apps`, login, "POST")).toBe(401);
  expect(await readableTrees(slaveLogins)).toEqual(["/mesos", "/drover/volumes"]);
  const message = `-H 'Libprocess-From: master@${core}:${mesosMasterPort}' '${slave}:${mesosAgentPort}/slave(1)/mesos.internal.RunTaskMessage'`;
  expect(await on("slave-000", `curl -s -m 30 -d '' ${message}`)).toContain("IP address validation failed");
});

it("ZooKeeper's servers require mutual TLS", async () => {
  expect(await on("ops110", `curl -ksSv -m 30 https://${core}:3888 2>&1 || true`)).toMatch(
    /Request CERT.*curl: \((35|56)\)/s,
  );
});

it("logs, DNS, pulls, pods and the console's shell work", async () => {
  await drover("logs", "demo-nginx", "-e", stack);
  expect(await on("slave-000", "getent hosts demo-nginx.marathon.mesos")).toContain(slave);
  expect(await on("slave-000", "docker pull docker.marathon.mesos:5000/none 2>&1 || true")).toContain(
    "manifest unknown",
  );

  const frontDoor = await currentEndpoint();
  const containers = [{ name: "one", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 1000" } } }];
  await frontDoor.marathon("/v2/pods", {
    method: "POST",
    body: { id: "/pod", containers, networks: [{ mode: "host" }] },
  });
  onTestFinished(() => frontDoor.marathon("/v2/pods/pod?force=true", { method: "DELETE" }));
  await until(
    "the pod",
    90,
    async () => (await frontDoor.marathon<{ status: string }>("/v2/pods/pod::status")).status === "STABLE" || undefined,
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
  let output = "";
  shell
    .on("open", () => shell.send(Buffer.from("echo answer $((6 * 7)); exit\n")))
    .on("message", (part) => {
      output += part;
    });
  await once(shell, "close", { signal: AbortSignal.timeout(120_000) });
  expect(output).toContain("answer 42");
});

it("no password or key is in the state, user data, logs, process lists, `docker inspect` or a diagnosis", async () => {
  const secrets = await secretsOf(await currentLogins());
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
  const dumpScript =
    "for id in $(docker ps -aq); do docker logs $id 2>&1; docker inspect $id; done; ps axeww; journalctl; cat /var/lib/cloud/instance/user-data.txt";
  for (const { hostname } of (await outputs(stack)).machines) {
    expectNone((await on(hostname, dumpScript)) + (await docker("inspect", `drover-${stack}-${hostname}`)), hostname);
  }
  const frontDoor = await currentEndpoint();
  expectNone(
    JSON.stringify([await frontDoor.mesos("/state"), await frontDoor.marathon("/config")]),
    "the services' APIs",
  );
  const archive = (await drover("diagnose", stack)).stdout.trim();
  onTestFinished(() => rmSync(archive));
  const { stdout } = await succeeded(run("tar", ["-xzOf", archive]));
  expectNone(stdout, "the diagnosis");
  expect(stdout.includes("Nothing is missing.")).toBe(true);
});

it("internalAuth cannot be changed", async () => {
  const before = readFileSync(configFile(stack), "utf8");
  onTestFinished(() => writeFileSync(configFile(stack), before));
  await succeeded(pulumi(["config", "set", "internalAuth", "false", "-s", stack]));
  expect((await pulumi(["preview", "-s", stack])).output).toContain(
    "this cluster was created with internal authentication",
  );
});

it("a rotation fails no request and kills no task; afterwards the old passwords are rejected", async () => {
  const [old, tasks] = [await currentLogins(), await taskIds()];
  for (const step of [1, 2, 3]) {
    // During each step, clients trust only the CAs that existed before it.
    const frontDoor = await currentEndpoint();
    const load = new Load(frontDoor, "demo-nginx", 1100);
    const failedWrites: string[] = [];
    const outages = new Outages({
      marathon: () => frontDoor.marathon("/v2/apps/demo-nginx"),
      mesos: () => frontDoor.mesos("/state-summary"),
      write: () =>
        on("slave-000", "date | dd of=/mnt/gv0/rotation conv=fsync status=none").catch((error) =>
          failedWrites.push(`${new Date().toISOString()} ${error}`),
        ),
    });
    await drover("rotate", stack).finally(() => Promise.all([load.stop(), outages.stop()]));
    const { marathon, mesos } = outages.totalSeconds;
    console.log(`step ${step}: ${load.failures.length} of ${load.requests} requests failed`);
    console.log(`step ${step}: Marathon was unavailable for ${marathon} s, Mesos for ${mesos} s`);
    expect.soft([...load.failures, ...failedWrites]).toEqual([]);
  }
  expect.soft(await taskIds()).toEqual(tasks);
  await expectAccess(old, false);
  await expectAccess(await currentLogins(), true);
}, 3_600_000);

it("a restored backup keeps its access controls", async () => {
  const folder = mkdtempSync(join(tmpdir(), "drover-secure-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await drover("backup", join(folder, "backup"), stack);
  await drover("restore", join(folder, "backup"), stack, "--yes");
  expect(await readableTrees([])).toEqual(["/mesos"]);
  await drover("verify", stack);
});

it("`down` deletes the cluster", async () => {
  await drover("down", stack, "--yes");
  expect(await dockerObjectsOf(stack)).toEqual([]);
});
