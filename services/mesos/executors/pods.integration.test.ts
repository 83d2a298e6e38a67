import { execFileSync } from "node:child_process";
import type { ContainerInfo, Volume } from "@drover/lib/mesos/types";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestExecutors } from "./test/test-executors";

const IMAGE = "debian:bookworm-slim";
const NETWORK = `executors-pods-${process.pid}`;

let executors: TestExecutors;

beforeAll(async () => {
  executors = await TestExecutors.start("executors-pods");
  await docker("network", "create", NETWORK);
}, 90_000);
afterAll(async () => {
  await executors?.remove();
  await docker("network", "rm", NETWORK);
});

function withImage(more: Partial<ContainerInfo> = {}): ContainerInfo {
  return { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: IMAGE } } }, ...more };
}

function shared(container_path: string): Volume {
  return {
    container_path,
    mode: "RW",
    source: { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: "data" } },
  };
}

/** The ids of a pod's containers. */
function containersOf(executorId: string): Promise<string> {
  const pod = `pod-${executors.sandbox(executorId).split("/").at(-1)}`;
  return docker("ps", "--all", "--quiet", "--filter", `label=mesos.pod=${pod}`);
}

it("a container and a command share a volume and finish independently", async () => {
  const reader = { command: { value: "until [ -s /data/file ]; do sleep 0.1; done; cat /data/file" } };
  await executors.launchPod("sharing", {
    reader: { ...reader, container: withImage({ volumes: [shared("/data")] }) },
    writer: { command: { value: "echo hello > here/file" }, container: { type: "MESOS", volumes: [shared("here")] } },
  });
  expect(await executors.reached("reader", "TASK_FINISHED")).toMatchObject({ message: "Command exited with status 0" });
  await executors.reached("writer", "TASK_FINISHED");
  expect(executors.read("sharing", "tasks/reader/stdout")).toBe("hello\n");
  await waitFor("the pod's containers to be removed", async () => (await containersOf("sharing")) === "");
});

it("a container's program gets each argument once", async () => {
  const commands = { named: { value: "echo", arguments: ["echo", "a b"] }, appended: { arguments: ["echo", "a b"] } };
  const tasks = Object.entries(commands).map(([id, command]) => [
    id,
    { command: { shell: false, ...command }, container: withImage() },
  ]);
  await executors.launchPod("arguments", Object.fromEntries(tasks));
  for (const id of Object.keys(commands)) {
    await executors.reached(id, "TASK_FINISHED");
    expect(executors.read("arguments", `tasks/${id}/stdout`)).toBe("a b\n");
  }
});

it("tasks on a Docker network share an address and ports, and one failure kills the others", async () => {
  const port = executors.agent.taskPort;
  const network_infos = [{ name: NETWORK, port_mappings: [{ host_port: port, container_port: 80 }] }];
  const server = `exec perl -MIO::Socket::INET -e '$SIG{TERM} = sub { exit };
    $s = IO::Socket::INET->new(LocalPort => 80, Listen => 5, ReuseAddr => 1) or die;
    while ($c = $s->accept) { <$c>; print $c "HTTP/1.0 200 OK\\r\\n\\r\\nhello"; close $c }'`;
  const fastChecks = { delay_seconds: 0, interval_seconds: 0.2, grace_period_seconds: 20 };
  await executors.launchPod(
    "web",
    {
      server: { command: { value: server }, container: withImage({ network_infos }) },
      sidecar: {
        command: { value: "until [ -e stop ]; do sleep 0.1; done; exit 7" },
        health_check: { type: "HTTP", http: { port: 80, path: "/" }, ...fastChecks },
      },
    },
    [port],
  );
  const healthy = await executors.status("sidecar", (status) => status.healthy === true);
  const address = healthy.container_status?.network_infos?.[0]?.ip_addresses?.[0]?.ip_address;
  const { container_status } = await executors.reached("server", "TASK_RUNNING");
  expect(container_status?.network_infos?.[0]?.ip_addresses?.[0]?.ip_address).toBe(address);
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe("hello");
  expect(await (await fetch(`http://${address}/`)).text()).toBe("hello");
  execFileSync("touch", [`${executors.sandbox("web")}/tasks/sidecar/stop`]);
  expect(await executors.reached("sidecar", "TASK_FAILED")).toMatchObject({ message: "Command exited with status 7" });
  await executors.reached("server", "TASK_KILLED");
});

it("a pod survives an agent restart, and its containers are removed when its executor dies", async () => {
  await executors.launchPod("survivor", {
    inside: { command: { value: "exec sleep 1000" }, container: withImage() },
    short: { command: { value: "until [ -e stop ]; do sleep 0.1; done" } },
  });
  await executors.reached("inside", "TASK_RUNNING");
  await executors.reached("short", "TASK_RUNNING");
  await executors.killAgent();
  execFileSync("touch", [`${executors.sandbox("survivor")}/tasks/short/stop`]);
  executors.agent.start();
  await executors.reached("short", "TASK_FINISHED");
  expect(executors.statesOf("inside").at(-1)).toBe("TASK_RUNNING");
  const [executor] = (await executors.agent.json<{ status: { executor_pid: number } }[]>("/containers")) ?? [];
  process.kill(executor?.status.executor_pid ?? 0, "SIGKILL");
  await executors.status("inside", ({ state }) => state === "TASK_FAILED" || state === "TASK_LOST");
  await waitFor("the container to be removed", async () => (await containersOf("survivor")) === "", 20_000);
});
