import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Machines } from "../../plugins/drover/test/machines";
import { run, succeeded } from "../cluster/support/cli";
import type { Task } from "../cluster/support/local";
import { ExistingServersCluster } from "../cluster/support/own-cluster";
import { LimitsTrial, limitScenarios, survivesAgentRestart } from "../cluster/support/task-limits";
import { ensure, until } from "../cluster/support/until";
import { Guest } from "./support/guest";

const folder = mkdtempSync(join(tmpdir(), "drover-guest-"));
const image = "nginx:latest";
const small = { cpus: 0.1, mem: 32 };
const idle = "while sleep 1; do :; done";
const kinds = ["docker", "command", "pod"] as const;

let cluster: ExistingServersCluster;
let guest: Guest;

const drover = (command: string, ...words: string[]) =>
  run("./drover", [command, "-e", cluster.stack, ...words], { timeoutSeconds: 1200 });

/** Runs a script in a workload's task. */
const inTask = async (name: string, script: string) =>
  (await succeeded(drover("exec", name, "--", "bash", "-c", script))).stdout.trim();

function definition(name: string, fields: object): string {
  const file = join(folder, `${name}.json`);
  writeFileSync(file, JSON.stringify({ id: name, ...fields }));
  return file;
}

async function runningTasks(): Promise<string[]> {
  const { tasks } = await (await cluster.frontDoor()).mesos<{ tasks: Task[] }>("/tasks");
  return tasks.flatMap(({ id, state }) => (state === "TASK_RUNNING" ? id : [])).sort();
}

beforeAll(async () => {
  const machines = await Machines.make("guest", true);
  cluster = new ExistingServersCluster(machines, ["ops100", "slave-000"], []);
  [guest] = await Promise.all([Guest.boot(machines, 1), machines.bootOwned(0).then(() => cluster.seedImages(0))]);
  cluster.configure({ dns: { forwarders: [guest.resolver] }, readyTimeoutSeconds: "900" });
  await succeeded(drover("up"));
});

afterAll(async () => {
  await cluster?.remove();
  rmSync(folder, { recursive: true });
});

it("the slave has only cgroup v2, AppArmor, and no route out", async () => {
  expect(await guest.run("stat --file-system --format=%T /sys/fs/cgroup")).toBe("cgroup2fs");
  expect(await guest.run("docker info --format '{{.SecurityOptions}}'")).toContain("name=apparmor");
  expect(await guest.run("ip route show default")).toBe("");
});

it("runs a Docker task, a command task and a pod", async () => {
  const exec = { command: { shell: idle } };
  await succeeded(
    drover(
      "deploy",
      definition("docker", {
        ...small,
        cmd: idle,
        container: { docker: { image } },
        networks: [{ mode: "container/bridge" }],
      }),
      definition("command", { ...small, cmd: idle }),
      definition("pod", {
        containers: [{ name: "main", resources: small, exec, image: { kind: "DOCKER", id: image } }],
      }),
    ),
  );
  expect(await inTask("docker", "cat /proc/self/attr/current")).toBe("docker-default (enforce)");
});

it("the slave and its tasks resolve cluster names and outside names", async () => {
  const lookUp = "getent ahostsv4 leader.mesos outside.example.test | awk '/STREAM/ { print $1 }'";
  const expected = `${cluster.machines.address(0)}\n${guest.resolver}`;
  expect(await guest.run(lookUp)).toBe(expected);
  for (const kind of kinds) expect(await inTask(kind, lookUp), kind).toBe(expected);
});

it.each(kinds)("a %s task reaches the core's public port, but not SSH, ZooKeeper or the master", async (kind) => {
  const connect = `timeout 5 bash -c "</dev/tcp/${cluster.machines.address(0)}/$port" 2>/dev/null`;
  expect(await inTask(kind, `for port in 22 443 2181 5050; do if ${connect}; then echo $port; fi; done`)).toBe("443");
});

it("an agent restart keeps all tasks", async () => {
  const before = await runningTasks();
  const processes = `pgrep --oldest --full '^(/bin/)?sh -c ${idle}'; docker ps --quiet --no-trunc`;
  const running = await guest.run(processes);
  await guest.run("systemctl restart mesos-agent");
  await until("the agent to register again", 180, async () => {
    const { slaves } = await (await cluster.frontDoor()).mesos<{
      slaves: { active: boolean; reregistered_time?: number }[];
    }>("/slaves");
    ensure(slaves.length === 1 && slaves.every((slave) => slave.active && slave.reregistered_time), slaves);
    return true;
  });
  expect(await runningTasks()).toEqual(before);
  expect(await guest.run(processes)).toBe(running);
  await succeeded(drover("status", "--timeout", "60"));
});

describe("task limits", () => {
  let trial: LimitsTrial;
  beforeAll(async () => {
    for (const kind of kinds) await succeeded(drover("remove", kind, "--yes"));
    trial = await LimitsTrial.open({
      stack: cluster.stack,
      onSlave: (script) => guest.run(script),
      timeoutSeconds: 180,
    });
    await trial.startNeighbour();
  });
  afterAll(() => trial?.close());

  it.each(Object.entries(limitScenarios))("%s", (_title, scenario) => scenario(trial));
  it("meanwhile a neighbouring app loses no request, and the agent does not restart", () => trial.expectUndisturbed());
  it("a task and its limit survive the agent's restart", () => survivesAgentRestart(trial));
});

it("AppArmor has denied nothing", async () => {
  expect(await guest.run("dmesg")).not.toContain('apparmor="DENIED"');
});
