import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { root } from "../../cli/host/paths";
import { ensure, until } from "../cluster/support/until";
import { brokerTimeoutSeconds, imageOf, publish } from "./support/load";
import { page } from "./support/smoke-tests";
import { drover, inApp, Workloads } from "./support/workloads";

let cluster: Workloads;
beforeAll(async () => {
  cluster = await Workloads.up();
});

/** Kills the broker's process, and waits for a replacement task. */
async function killBroker(): Promise<void> {
  const broker = async () => (await cluster.app("rabbitmq")).tasks.find(({ state }) => state === "TASK_RUNNING")?.id;
  const before = await broker();
  await inApp("rabbitmq", "kill -KILL $(cat /proc/[0-9]*/stat | awk '/beam.smp/ { print $1 }')").catch(() => {});
  await until("another broker", brokerTimeoutSeconds, async () => {
    const now = await broker();
    return now !== before ? now : undefined;
  });
}

it("every confirmed event is processed while workers are scaled and the broker is killed", async () => {
  const published = publish(cluster, 300, 10);
  await drover("scale", "rabbitworker", "5");
  await killBroker();
  await drover("scale", "rabbitworker", "1");
  const { confirmed, missing, twice } = await published;
  console.log(`${confirmed} events confirmed, ${missing} missing, ${twice} processed more than once`);
  expect([confirmed, missing]).toEqual([300, 0]);
});

it("workers find the service by its service port, too", async () => {
  const { env } = await cluster.app("rabbitworker");
  await cluster.change("rabbitworker", { env: { SERVICE_URL: "http://mywebservice.marathon.mesos:10666" } });
  expect(await publish(cluster, 20, 10)).toMatchObject({ confirmed: 20, missing: 0 });
  await cluster.change("rabbitworker", { env });
});

it("the service switches to its multi-threaded variant and back", async () => {
  const image = await imageOf(cluster, "mywebservice");
  for (const [file, variant] of Object.entries({
    "multi-threaded.json": "multi-threaded",
    "app.json": "single-threaded",
  })) {
    const body = JSON.parse(readFileSync(join(root, "apps/mywebservice", file), "utf8"));
    body.container.docker.image = image;
    await cluster.frontDoor.marathon("/v2/apps/mywebservice?partialUpdate=false", { method: "PUT", body });
    await cluster.healthy(120);
    await until(`the ${variant} service`, 60, () => page("mywebservice", variant)(cluster).then(() => true));
    expect(await publish(cluster, 20, 10)).toMatchObject({ confirmed: 20, missing: 0 });
  }
});

it("a worker and its service run as one pod", async () => {
  const definition = readFileSync(join(root, "apps/rabbitworker/pod.json"), "utf8")
    .replace("docker.marathon.mesos:5000/mywebservice", await imageOf(cluster, "mywebservice"))
    .replace("docker.marathon.mesos:5000/rabbitworker", await imageOf(cluster, "rabbitworker"));
  await drover("scale", "rabbitworker", "0");
  await cluster.frontDoor.marathon("/v2/pods", { method: "POST", body: JSON.parse(definition) });
  try {
    const service = await until("the pod", 60, async () => {
      type Status = {
        status: string;
        instances: { agentHostname: string; containers: { endpoints?: { allocatedHostPort: number }[] }[] }[];
      };
      const { status, instances } = await cluster.frontDoor.marathon<Status>("/v2/pods/jobs::status");
      ensure(status === "STABLE", status);
      const port = instances[0]?.containers.flatMap(({ endpoints = [] }) => endpoints)[0]?.allocatedHostPort;
      return `http://${instances[0]?.agentHostname}:${port}`;
    });
    expect(await publish(cluster, 20, 10, service)).toMatchObject({ confirmed: 20, missing: 0 });
  } finally {
    await cluster.frontDoor.marathon("/v2/pods/jobs?force=true", { method: "DELETE" });
    await drover("scale", "rabbitworker", "1");
  }
});
