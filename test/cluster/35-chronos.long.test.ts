import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { configFile } from "../../cli/pulumi/stack";
import { pulumi, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { ensure, until } from "./support/until";

const config = readFileSync(configFile(stack), "utf8");
let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.running();
});
afterAll(() => writeFileSync(configFile(stack), config));

interface Job {
  name: string;
  successCount: number;
  errorCount: number;
}

const request = async (method: string, path: string, body?: unknown) => {
  const response = await cluster.frontDoor.request("chronos", `/v1/scheduler/${path}`, {
    method,
    body,
    password: true,
  });
  expect(response.status, response.body).toBeLessThan(300);
  return response.body;
};

/** After a leader stops, the election can take until its 10 s session expires. */
const leaderRunsOn = (machines: RegExp) =>
  until(`a Chronos leader on ${machines}`, 60, async () => {
    // The previous leader keeps responding until it has been stopped.
    const { leader } = JSON.parse(await request("GET", "leader"));
    ensure(machines.test(cluster.hostnameOf(leader.split(":")[0])), leader);
    return request("GET", "jobs");
  });

const hasRun = (name: string, count: number) =>
  until(`${count} runs of ${name}`, 60, async () => {
    const jobs = JSON.parse(await request("GET", "jobs")) as Job[];
    const job = jobs.find((each) => each.name === name);
    ensure(job !== undefined && job.successCount >= count, jobs);
    return job;
  });

it("shell and container jobs posted through the load balancer run on slaves", async () => {
  const small = { cpus: 0.1, mem: 32, disk: 1 };
  await request("POST", "iso8601", {
    name: "in-shell",
    command: "test $HOST",
    // Longer than the wait for an offer, so that runs do not overlap.
    schedule: "R2//PT8S",
    concurrent: true,
    ...small,
  });
  const container = { type: "DOCKER", image: "nginx:latest", network: "BRIDGE" };
  const docker = { name: "in-docker", command: "nginx -v", schedule: "R/2035-01-01T00:00:00Z/P1D", container };
  await request("POST", "iso8601", { ...docker, ...small });
  await request("POST", "dependency", { name: "after", command: "true", parents: ["in-docker"], ...small });
  await request("PUT", "job/in-docker");
  for (const name of ["in-docker", "after"]) expect(await hasRun(name, 1)).toMatchObject({ errorCount: 0 });
  expect(await hasRun("in-shell", 2)).toMatchObject({ errorCount: 0 });
});

it("Chronos keeps its jobs and host name when it moves to Marathon and back", async () => {
  await succeeded(pulumi(["config", "set", "--path", "chronos.placement", "marathon", "-s", stack]));
  const moved = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack]));
  const { tasks } = await cluster.frontDoor.marathon<{ tasks: { host: string }[] }>("/v2/apps/chronos/tasks");
  expect(tasks).toHaveLength(3);
  for (const { host } of tasks) expect(cluster.hostnameOf(host)).toMatch(/^slave-/);
  await leaderRunsOn(/^slave-/);
  expect((await cluster.frontDoor.request("chronos", "/ping")).status).toBe(401);
  await request("PUT", "job/in-docker");
  await hasRun("in-docker", 2);
  writeFileSync(configFile(stack), config);
  const back = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack]));
  console.log(`to Marathon: ${moved.seconds.toFixed(1)} s, back: ${back.seconds.toFixed(1)} s`);
  await leaderRunsOn(/^ops/);
  await request("PUT", "job/in-docker");
  await hasRun("in-docker", 3);
});
