import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Json } from "@drover/lib/framework/test/call-json";
import { waitFor, waitForStatus } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { MarathonProcess } from "./test/marathon-process";
import { TestCluster, webServer } from "./test/test-cluster";

const volume = `drover-test-${randomUUID()}`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start();
}, 180_000);
afterAll(async () => {
  await cluster?.mesos.remove();
  // Docker keeps a volume as long as an exited container refers to it.
  spawnSync("docker", ["volume", "rm", "--force", volume]);
}, 120_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(cluster.mesos.logs());
});

const small = { cpus: 0.1, mem: 32 };
const httpCheck = { protocol: "HTTP", path: "/", gracePeriodSeconds: 5, intervalSeconds: 1, maxConsecutiveFailures: 2 };

const server =
  "$SIG{TERM}=sub{exit};$s=IO::Socket::INET->new(LocalPort=>80,Listen=>5);while($c=$s->accept){<$c>;print $c qq(HTTP/1.0 200 OK\\r\\n\\r\\n);close $c}";
const serverInImage = `exec perl -MIO::Socket::INET -e '${server}'`;

interface TaskJson {
  id: string;
  host: string;
  version: string;
}

const idsOf = (tasks: TaskJson[]) => tasks.map(({ id }) => id).sort();

describe("a single Marathon", () => {
  let marathon: MarathonProcess;
  beforeAll(async () => {
    marathon = await cluster.marathon("/marathon", {
      MARATHON_ENABLE_FEATURES: "external_volumes,task_killing,secrets",
      MARATHON_SECRETS_KEY: "test key",
    });
    await marathon.waitUntilLeader();
  }, 30_000);

  async function deploymentsOf(id: string): Promise<unknown[]> {
    const all: { affectedApps: string[] }[] = (await marathon.get("/v2/deployments")).body;
    return all.filter(({ affectedApps }) => affectedApps.includes(id));
  }

  async function deployed(id: string): Promise<void> {
    await waitFor(`the deployments of ${id} to finish`, async () => (await deploymentsOf(id)).length === 0, 60_000);
  }

  /** Creates an app and waits for its deployment. */
  async function run(app: { id: string; [field: string]: unknown }): Promise<TaskJson[]> {
    const { status, body } = await marathon.call("PUT", `/v2/apps${app.id}`, app);
    expect([200, 201], JSON.stringify(body)).toContain(status);
    await deployed(app.id);
    return marathon.running(app.id);
  }

  async function remove(id: string): Promise<void> {
    expect((await marathon.call("DELETE", `/v2/apps${id}`)).status).toBe(200);
    await deployed(id);
  }

  it("an app becomes healthy, and a killed task is replaced", async () => {
    const app = { id: "/web", cmd: webServer, ...small, instances: 2, healthChecks: [httpCheck] };
    const created = await marathon.call("POST", "/v2/apps", app);
    expect(created.status).toBe(201);
    expect(created.headers.get("location")).toBe("/v2/apps/web");
    expect(created.body.deployments).toEqual([{ id: created.headers.get("marathon-deployment-id") }]);
    await marathon.waitForDeployments();
    const { body } = await marathon.get("/v2/apps/web");
    expect(body.app).toMatchObject({ tasksRunning: 2, tasksHealthy: 2, tasksUnhealthy: 0, tasksStaged: 0 });
    const [first] = await marathon.running("/web");
    expect(first.healthCheckResults[0]).toMatchObject({ alive: true, consecutiveFailures: 0 });
    const killed = await marathon.call("DELETE", `/v2/apps/web/tasks/${first.id}`);
    expect(killed.body.task.id).toBe(first.id);
    await waitFor("a new task", async () => {
      const ids = idsOf(await marathon.running("/web"));
      return ids.length === 2 && !ids.includes(first.id);
    });
    await remove("/web");
    expect((await marathon.get("/v2/apps/web")).status).toBe(404);
  });

  it("a pod in bridge mode becomes healthy and responds on its host port", async () => {
    const web = {
      name: "web",
      resources: small,
      image: { kind: "DOCKER", id: "debian:bookworm-slim" },
      exec: { command: { shell: serverInImage } },
      endpoints: [{ name: "http", containerPort: 80, hostPort: 0 }],
      healthCheck: { http: { endpoint: "http", path: "/" }, delaySeconds: 0, intervalSeconds: 2, timeoutSeconds: 1 },
    };
    const pod = { id: "/bridged", containers: [web], networks: [{ mode: "container/bridge" }] };
    const created = await marathon.call("POST", "/v2/pods", pod);
    expect(created.status, JSON.stringify(created.body)).toBe(201);
    await marathon.waitForDeployments();
    const [{ containers }] = (await marathon.get("/v2/pods/bridged::status")).body.instances;
    expect((await fetch(`http://127.0.0.1:${containers[0].endpoints[0].allocatedHostPort}`)).status).toBe(200);
    await marathon.call("DELETE", "/v2/pods/bridged");
    await marathon.waitForDeployments();
  });

  it("a container of type MESOS can run an image", async () => {
    const container = {
      type: "MESOS",
      docker: { image: "debian:bookworm-slim" },
      portMappings: [{ containerPort: 80, hostPort: 0 }],
    };
    const app = { id: "/universal", cmd: serverInImage, ...small, container, healthChecks: [httpCheck] };
    expect(await run({ ...app, networks: [{ mode: "container/bridge" }] })).toHaveLength(1);
    await remove("/universal");
  });

  it("in bridge mode, $PORT0 is the host port for the task and its health check", async () => {
    const command = { value: "bash -c 'test $PORT0 != 80 && test $PORT_80 = $PORT0'" };
    const container = {
      type: "mesos",
      docker: { image: "debian:bookworm-slim" },
      portMappings: [{ containerPort: 80 }],
    };
    const seen = join(cluster.mesos.directory, "ports");
    mkdirSync(seen);
    const [task] = await run({
      ...{ id: "/ports", ...small, tty: true, networks: [{ mode: "container/bridge" }] },
      cmd: `test -t 1 && echo $PORT0 > /seen/port; ${serverInImage}`,
      container: { ...container, volumes: [{ containerPath: "/seen", hostPath: seen }] },
      healthChecks: [{ protocol: "command", command, delaySeconds: 0, intervalSeconds: 1 }, { protocol: "MESOS_TCP" }],
    });
    const port = readFileSync(join(seen, "port"), "utf8").trim();
    await waitForStatus(`http://${task?.host}:${port}`, 200);
    await remove("/ports");
  });

  it("a Docker app in bridge mode runs from the format before Marathon 1.5", async () => {
    const tasks = await run({
      id: "/demo",
      cmd: serverInImage,
      cpus: 0.1,
      mem: 64,
      instances: 2,
      container: {
        type: "DOCKER",
        docker: {
          image: "debian:bookworm-slim",
          parameters: [{ key: "label", value: "drover.test=marathon" }],
          network: "BRIDGE",
          portMappings: [{ containerPort: 80, hostPort: 0, servicePort: 0, protocol: "tcp" }],
        },
      },
      healthChecks: [{ protocol: "HTTP", portIndex: 0, path: "/", gracePeriodSeconds: 5, intervalSeconds: 20 }],
    });
    expect(tasks).toHaveLength(2);
    const { body } = await marathon.get("/v2/apps/demo");
    expect(body.app).toMatchObject({
      tasksHealthy: 2,
      networks: [{ mode: "container/bridge" }],
      container: { portMappings: [{ containerPort: 80, hostPort: 0, servicePort: expect.any(Number) }] },
    });
    expect(body.app.tasks[0].ipAddresses).toEqual([{ ipAddress: expect.stringMatching(/^172\./), protocol: "IPv4" }]);
    await remove("/demo");
  });

  it("a secret reaches its task, and is not exposed by Marathon, Mesos or ZooKeeper", async () => {
    const value = "known-to-the-task";
    const { source } = (await marathon.call("POST", "/v2/secrets", { value })).body;
    const seen = join(cluster.mesos.directory, "seen");
    const env = { NAMED: { secret: "token" }, SEALED: source };
    const cmd = `echo $NAMED $SEALED > ${seen}; exec sleep 1000`;
    await run({ id: "/secret", cmd, ...small, env, secrets: { token: { source } } });
    expect(await waitFor("the task's output", () => existsSync(seen) && readFileSync(seen, "utf8"))).toBe(
      `${value} ${value}\n`,
    );
    const { body } = await marathon.get("/v2/apps/secret");
    expect(body.app).toMatchObject({ env, secrets: { token: { source } } });
    const client = await cluster.mesos.zookeeper.client();
    const contentOf = async (path: string): Promise<string> => {
      const below = (await client.children(path)).map((name) => contentOf(`${path === "/" ? "" : path}/${name}`));
      return [(await client.get(path)).data.toString(), ...(await Promise.all(below))].join();
    };
    const state = await contentOf("/marathon");
    await client.close();
    const servers = [cluster.mesos.masterUrl, ...cluster.mesos.agents.map(({ url }) => url)];
    const states = await Promise.all(servers.map(async (url) => (await fetch(`${url}/state`)).text()));
    const exposed = [state, ...states, JSON.stringify(body), cluster.mesos.logs()].join();
    expect([exposed.includes(source), exposed.includes(value), exposed.includes(btoa(value))]).toEqual([
      true,
      false,
      false,
    ]);
    await remove("/secret");
  });

  it("a persistent volume whose app is left out of its group is kept until it is released", async () => {
    const container = { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 8 } }] };
    const [task] = await run({ id: "/shop/db", role: "shop", cmd: "exec sleep 1000", ...small, container });
    const volumes = async () => (await marathon.get("/v2/persistent-volumes")).body.volumes;
    expect(await volumes()).toMatchObject([{ appId: "/shop/db", host: task?.host, status: "in-use" }]);
    await marathon.call("PUT", "/v2/groups/shop", { apps: [] });
    await marathon.waitForDeployments();
    await run({ id: "/shop/web", role: "shop", cmd: "exec sleep 1000", ...small });
    const [kept] = await volumes();
    expect(kept).toMatchObject({ appId: "/shop/db", role: "shop", host: task?.host, status: "unknown" });
    await remove("/shop/web");
    expect((await marathon.call("DELETE", `/v2/persistent-volumes/${kept.instanceId}`)).status).toBe(202);
    await waitFor("the volume to be destroyed", async () => (await volumes()).length === 0, 60_000);
  });

  // These tests mostly wait for checks and grace periods, and each reads only its own apps.
  it.concurrent("an unhealthy task is replaced, and a failing task gets launch backoff", async () => {
    const [task] = await run({ id: "/unhealthy", cmd: webServer, ...small, healthChecks: [httpCheck] });
    const agent = cluster.mesos.agents.find((_, index) => task?.host === `127.0.0.${index + 1}`);
    const sandbox = (
      await agent?.json<{ frameworks: { executors: { id: string; directory: string }[] }[] }>("/state")
    )?.frameworks
      .flatMap(({ executors }) => executors)
      .find(({ id }) => id === task?.id)?.directory;
    writeFileSync(`${sandbox}/status`, "500");
    await waitFor("another task", async () => {
      const ids = idsOf(await marathon.running("/unhealthy"));
      return ids.length === 1 && !ids.includes(task?.id ?? "");
    });
    await remove("/unhealthy");
    await marathon.call("POST", "/v2/apps", { id: "/fails", cmd: "exit 3", ...small, backoffSeconds: 30 });
    await waitFor("the delay", async () => {
      const { delay } = (await marathon.get("/v2/queue")).body.queue.find(({ app }: Json) => app.id === "/fails");
      return delay.timeLeftSeconds > 20 && delay.overdue === false;
    });
    const { body } = await marathon.get("/v2/apps/fails");
    expect(body.app.lastTaskFailure).toMatchObject({ state: "TASK_FAILED", appId: "/fails" });
    expect((await marathon.call("DELETE", "/v2/queue/fails/delay")).status).toBe(204);
    await remove("/fails");
  });

  it.concurrent("the leader runs TCP checks; the agent runs command checks and kills on failure", async () => {
    const times = { gracePeriodSeconds: 0, intervalSeconds: 1, maxConsecutiveFailures: 1 };
    await run({
      id: "/tcp",
      cmd: webServer,
      ...small,
      healthChecks: [{ ...times, protocol: "TCP", gracePeriodSeconds: 5 }],
    });
    expect((await marathon.get("/v2/apps/tcp")).body.app.tasksHealthy).toBe(1);
    await remove("/tcp");
    const unhealthy = join(cluster.mesos.directory, "unhealthy");
    const check = { protocol: "COMMAND", command: { value: `test ! -e ${unhealthy}` }, delaySeconds: 0, ...times };
    const [task] = await run({ id: "/command", cmd: "sleep 1000", ...small, healthChecks: [check] });
    expect((await marathon.get("/v2/apps/command")).body.app.tasksHealthy).toBe(1);
    writeFileSync(unhealthy, "");
    const tasks = async (): Promise<TaskJson[]> => (await marathon.get("/v2/apps/command/tasks")).body.tasks;
    await waitFor("the task to exit", async () => !idsOf(await tasks()).includes(task?.id ?? ""));
    rmSync(unhealthy);
    await waitFor("a healthy task", async () => (await marathon.get("/v2/apps/command")).body.app.tasksHealthy === 1);
    await remove("/command");
  });

  it.concurrent("a restart starts the next task only after a slow one has stopped using its volume", async () => {
    const journal = join(cluster.mesos.directory, "journal");
    mkdirSync(journal);
    const container = {
      docker: { image: "debian:bookworm-slim", parameters: [{ key: "volume", value: `${volume}:/data` }] },
      volumes: [{ containerPath: "/journal", hostPath: journal }],
    };
    const cmd = "trap 'sleep 2; echo stop >> /journal/log; exit' TERM; echo start >> /journal/log; sleep 1000 & wait";
    const log = () => readFileSync(join(journal, "log"), "utf8").trim().split("\n");
    await run({ id: "/writer", cmd, ...small, container, taskKillGracePeriodSeconds: 60 });
    await waitFor("the first task", () => log().length === 1, 60_000);
    await marathon.call("POST", "/v2/apps/writer/restart");
    await waitFor("the second task", () => log().length === 3, 60_000);
    expect(log()).toEqual(["start", "stop", "start"]);
    await remove("/writer");
  });

  it.concurrent("a deployment waits for readiness checks", async () => {
    const readinessChecks = [{ portName: "api", path: "/", intervalSeconds: 1, httpStatusCodesForReady: [204] }];
    const portDefinitions = [{ port: 0, name: "api" }];
    const app = { id: "/ready", cmd: webServer, ...small, portDefinitions, readinessChecks };
    await marathon.call("POST", "/v2/apps", app);
    await waitFor("a task that is not ready", async () => {
      const { body } = await marathon.get("/v2/apps/ready?embed=apps.readiness");
      return body.app.tasksRunning === 1 && body.app.readinessCheckResults[0]?.ready === false;
    });
    expect(await deploymentsOf("/ready")).toHaveLength(1);
    await marathon.call("PUT", "/v2/apps/ready?force=true", {
      readinessChecks: [{ ...readinessChecks[0], httpStatusCodesForReady: [200] }],
    });
    await deployed("/ready");
    await remove("/ready");
  });
});
