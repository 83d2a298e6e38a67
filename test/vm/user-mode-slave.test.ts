import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readBuildRecord } from "../../components/build-record";
import { Machines } from "../../plugins/drover/test/machines";
import { run, succeeded } from "../cluster/support/cli";
import type { Task } from "../cluster/support/local";
import { ExistingServersCluster } from "../cluster/support/own-cluster";
import { LimitsTrial, limitScenarios, protectsServices, survivesAgentRestart } from "../cluster/support/task-limits";
import { ensure, until } from "../cluster/support/until";
import { Guest } from "./support/guest";

// `npm test` runs a selection, and only if the host itself does not have cgroup v2. `npm run test:vm` runs everything.
const isFullSize = Boolean(process.env.DROVER_TEST_FULL_SIZE);
const it = test.runIf(isFullSize || readBuildRecord().cgroupVersion === 1);
const inFullSize = test.runIf(isFullSize);

const image = "nginx:latest";
const small = { cpus: 0.1, mem: 32 };
const kinds = ["docker", "command", "pod"] as const;

let folder: string;
let cluster: ExistingServersCluster;
let guest: Guest;
let ownersResolver: string;

const drover = (command: string, ...words: string[]) =>
  run("./drover", [command, "-e", cluster.stack, ...words], { timeoutSeconds: 1200 });

const resolverSettings = "resolvectl dns; resolvectl domain; cat /etc/resolv.conf /etc/nsswitch.conf";

const lookUp = "getent ahostsv4 leader.mesos outside.example.test | awk '/STREAM/ { print $1 }'";

/** A task's script. It reports what it sees itself, because `drover exec` enters only containers. */
const probe = (core: string) => `echo names: $(${lookUp})
echo ports: $(for port in 22 443 2181 5050; do timeout 10 bash -c "</dev/tcp/${core}/$port" 2>/dev/null && echo $port & done; wait)
echo profile: $(cat /proc/self/attr/current)
exec sleep 7777`;

/** The rest of the line in a workload's log that starts with `label`. */
function reported(name: string, label: string): Promise<string> {
  return until(`${name} to report its ${label}`, 120, async () => {
    const { stdout } = await succeeded(drover("logs", name));
    return new RegExp(`${label}:(.*)$`, "m").exec(stdout)?.[1]?.trim();
  });
}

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
  folder = mkdtempSync(join(tmpdir(), "drover-guest-"));
  const machines = await Machines.make("guest", true);
  cluster = new ExistingServersCluster(machines, ["ops100", "slave-000"], []);
  [guest] = await Promise.all([
    Guest.bootUserMode(machines, 1),
    machines.bootOwned(0).then(() => cluster.seedImages(0)),
  ]);
  ownersResolver = await guest.run(resolverSettings);
  cluster.configure({ dns: { forwarders: [guest.resolver] }, readyTimeoutSeconds: "900" });
  await succeeded(drover("up"));
});

afterAll(async () => {
  await cluster?.discard();
  rmSync(folder, { recursive: true });
});

it("the slave has only cgroup v2, AppArmor, and no route out", async () => {
  expect(await guest.run("stat --file-system --format=%T /sys/fs/cgroup")).toBe("cgroup2fs");
  expect(await guest.run("docker info --format '{{.SecurityOptions}}'")).toContain("name=apparmor");
  expect(await guest.run("ip route show default")).toBe("");
});

it("runs a Docker task, a command task and a pod", async () => {
  const cmd = probe(cluster.machines.address(0));
  const exec = { command: { shell: cmd } };
  await succeeded(
    drover(
      "deploy",
      definition("docker", {
        ...small,
        cmd,
        container: { docker: { image } },
        networks: [{ mode: "container/bridge" }],
      }),
      definition("command", { ...small, cmd }),
      definition("pod", {
        containers: [{ name: "main", resources: small, exec, image: { kind: "DOCKER", id: image } }],
      }),
    ),
  );
  expect(await reported("docker", "profile")).toBe("docker-default (enforce)");
});

it("the slave and its tasks resolve cluster names and outside names", async () => {
  const expected = [cluster.machines.address(0), guest.resolver];
  expect((await guest.run(lookUp)).split("\n")).toEqual(expected);
  for (const kind of kinds) expect((await reported(kind, "names")).split(" "), kind).toEqual(expected);
});

it.each(kinds)("a %s task reaches the core's public port, but not SSH, ZooKeeper or the master", async (kind) => {
  expect(await reported(kind, "ports")).toBe("443");
});

it("an agent restart keeps all tasks", async () => {
  const before = await runningTasks();
  const processes = "pgrep --exact --full 'sleep 7777'";
  const running = await guest.run(processes);
  expect(running.split("\n")).toHaveLength(kinds.length);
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

inFullSize("the agent survives an out-of-memory kill in its cgroup, which has no limit on processes", async () => {
  const group = `/sys/fs/cgroup${await guest.run("systemctl show --value --property=ControlGroup mesos-agent")}`;
  const agent = "systemctl show --property=ActiveState,MainPID,NRestarts mesos-agent";
  const before = await guest.run(agent);
  // The temporary limit keeps the hog from stalling the whole slave.
  await guest.run(`limit() { systemctl set-property --runtime mesos-agent MemoryMax=$1; }
trap 'limit infinity' EXIT
limit $(($(cat ${group}/memory.current) + (64 << 20)))
(echo 0 >${group}/cgroup.procs; echo 1000 >/proc/self/oom_score_adj; exec perl -e '$x = q(a); $x x= 1000 << 20') || true
timeout 60 sh -c 'until journalctl --unit mesos-agent | grep -q "OOM killer"; do sleep 1; done'`);
  expect(await guest.run(agent)).toBe(before);
  expect(await guest.run(`cat ${group}/pids.max`)).toBe("max");
});

describe("task limits", () => {
  let trial: LimitsTrial;
  beforeAll(async () => {
    await Promise.all(kinds.map((kind) => succeeded(drover("remove", kind, "--yes"))));
    trial = await LimitsTrial.open({
      stack: cluster.stack,
      onSlave: (script) => guest.run(script),
      timeoutSeconds: 180,
    });
    await trial.startNeighbour();
  });
  afterAll(() => trial?.close());

  for (const [title, scenario] of Object.entries(limitScenarios)) {
    (/^a memory hog|reports its usage/.test(title) ? it : inFullSize)(title, () => scenario(trial));
  }
  inFullSize("a task without a memory limit is stopped by that of all tasks together", () => protectsServices(trial));
  it("meanwhile a neighbouring app loses no request, and the agent does not restart", () => trial.expectUndisturbed());
  inFullSize("a task and its limit survive the agent's restart", () => survivesAgentRestart(trial));
});

it("AppArmor has denied nothing", async () => {
  // The OOM killer's reports overwrite the ring buffer that `dmesg` reads.
  const log = await guest.run("journalctl --quiet _TRANSPORT=kernel _TRANSPORT=audit");
  expect(log).toContain('apparmor="STATUS"');
  expect(log).not.toContain('apparmor="DENIED"');
});

inFullSize("`down` gives the slave its own resolver back", async () => {
  await succeeded(drover("down", "--yes"));
  expect(await guest.run(resolverSettings)).toBe(ownersResolver);
});
