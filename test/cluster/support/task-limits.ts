import { randomInt } from "node:crypto";
import type { TaskUsage } from "@drover/lib/mesos/usage";
import { expect } from "vitest";
import { RunningCluster } from "../../../cli/cluster/cluster";
import { clusterUsage } from "../../../cli/cluster/usage";
import { outputs } from "../../../cli/pulumi/stack";
import { Load } from "./load";
import { PublicEndpoint } from "./public-endpoint";
import { ensure, until } from "./until";

export interface LimitsTarget {
  /** A running cluster with task limits, and with the image nginx:latest on its first slave. */
  stack: string;
  /** Runs a shell script as root on the first slave, and returns its output. It rejects if the script fails. */
  onSlave: (script: string) => Promise<string>;
  /** For each wait. Default: 90. */
  timeoutSeconds?: number;
}

const image = "nginx:latest";
const container = { type: "DOCKER", docker: { image } };
/** Of all apps except the neighbour. It is also the role of persistent volumes. */
const group = "limits";
const neighbour = "limits-neighbour";

/** A shell command that allocates and touches memory, then sleeps. */
export const holding = (megabytes: number) => `exec perl -e '$x = q(a); $x x= $ARGV[0] << 20; sleep 900' ${megabytes}`;

const filling = (file: string) => `dd if=/dev/zero of=${file} bs=1M count=30; exec sleep 900`;

const webServer = `exec perl -MIO::Socket::INET -e '$SIG{PIPE} = q(IGNORE);
  $s = IO::Socket::INET->new(LocalPort => $ENV{PORT0}, Listen => 50, ReuseAddr => 1) or die;
  while ($c = $s->accept) { while (<$c>) { last if /^\\s*$/ } print $c "HTTP/1.0 200 OK\\r\\n\\r\\nok"; close $c }'`;

/** Four processes that compute for two minutes at most. */
const busyLoop = "exec perl -e 'fork; fork; alarm 120; 1 while 1'";

/** Runs tasks that misbehave beside a web app on one slave. Every one of them is bounded. */
export class LimitsTrial {
  private readonly endpoint: PublicEndpoint;
  private readonly timeoutSeconds: number;
  private load: Load | undefined;
  private agent = "";

  private constructor(
    readonly cluster: RunningCluster,
    readonly onSlave: LimitsTarget["onSlave"],
    timeoutSeconds = 90,
  ) {
    this.endpoint = new PublicEndpoint(cluster.outputs);
    this.timeoutSeconds = timeoutSeconds;
  }

  static async open({ stack, onSlave, timeoutSeconds }: LimitsTarget): Promise<LimitsTrial> {
    return new LimitsTrial(new RunningCluster(stack, await outputs(stack)), onSlave, timeoutSeconds);
  }

  /** Starts the neighbouring app, and requests it until {@link expectUndisturbed}. */
  async startNeighbour(): Promise<void> {
    await this.app("neighbour", { cmd: webServer, portDefinitions: [{ port: 0 }] });
    // Each of the core's proxies learns the route by itself.
    await this.until("the neighbour's route", async () => {
      for (let request = 0; request < 6; request++)
        expect((await this.endpoint.request(neighbour, "/")).status).toBe(200);
    });
    this.agent = await this.agentProcess();
    this.load = new Load(this.endpoint, neighbour, 20 * this.timeoutSeconds);
  }

  /** The neighbour has answered every request, and the agent has not restarted. */
  async expectUndisturbed(): Promise<void> {
    await this.load?.stop();
    expect(this.load?.requests).toBeGreaterThan(0);
    expect(this.load?.failures).toEqual([]);
    expect(await this.agentProcess()).toBe(this.agent);
  }

  async close(): Promise<void> {
    await this.load?.stop();
    await Promise.allSettled([`/v2/groups/${group}`, `/v2/apps/${neighbour}`].map((path) => this.remove(path)));
    this.cluster.close();
  }

  /** Creates an app that is not restarted during the test. @returns its path in Marathon's API */
  app(name: string, definition: object): Promise<string> {
    const small = { cpus: 0.1, mem: 32, portDefinitions: [], backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 };
    return this.create("apps", name, { ...small, constraints: [["hostname", "CLUSTER", this.address]], ...definition });
  }

  /** With internal authentication, Marathon allows no container without an image, so that all then get one. */
  pod(name: string, containers: Record<string, { shell: string; hasImage?: boolean; mem?: number }>): Promise<string> {
    const definition = (allHaveImages: boolean) => ({
      containers: Object.entries(containers).map(([name, { shell, hasImage, mem = 32 }]) => ({
        name,
        resources: { cpus: 0.1, mem },
        exec: { command: { shell } },
        ...((hasImage || allHaveImages) && { image: { kind: "DOCKER", id: image } }),
      })),
      scheduling: {
        backoff: { backoff: 3600, maxLaunchDelay: 3600 },
        placement: { constraints: [{ fieldName: "hostname", operator: "CLUSTER", value: this.address }] },
      },
    });
    return this.create("pods", name, definition(false)).catch((error: Error) =>
      error.message.includes("drover:unconfined") ? this.create("pods", name, definition(true)) : Promise.reject(error),
    );
  }

  async remove(path: string): Promise<void> {
    await this.endpoint.marathon(`${path}?force=true`, { method: "DELETE" });
  }

  /** Waits for a task of the app or pod to fail. @returns Mesos's reason code */
  failureReason(name: string): Promise<string> {
    type Task = { task_id: { value: string }; state: string; statuses: { reason?: string; timestamp: number }[] };
    return this.until(`a task of ${name} to fail`, async () => {
      const { get_tasks } = await this.cluster.request<{ get_tasks: Record<string, Task[]> }>("mesos", "/api/v1", {
        method: "POST",
        body: { type: "GET_TASKS" },
      });
      const failed = (get_tasks.completed_tasks ?? []).findLast(
        ({ task_id, state }) =>
          task_id.value.startsWith(`${this.id(name).replace("/", "_")}.`) && state === "TASK_FAILED",
      );
      ensure(failed !== undefined, "none has failed");
      return failed?.statuses.at(-1)?.reason ?? "";
    });
  }

  /** Waits for a task of the app to fail. */
  failureMessage(name: string): Promise<string> {
    return this.until(`a failure of ${name}`, async () => {
      type AppResponse = { app: { lastTaskFailure: { message: string } } };
      return (await this.endpoint.marathon<AppResponse>(`/v2/apps/${this.id(name)}`)).app.lastTaskFailure.message;
    });
  }

  /** Waits until the app or pod runs with a usage that `check` accepts. */
  usage(name: string, check: (usage: TaskUsage) => void = () => {}, intervalMs = 0): Promise<TaskUsage> {
    return this.until(`the usage of ${name}`, async () => {
      const slaves = await clusterUsage(this.cluster, intervalMs, this.timeoutSeconds * 1000);
      const found = slaves.flatMap(({ tasks }) => tasks).find((task) => task.name === this.id(name));
      if (found?.memoryMb.used === undefined) throw new Error("it is not measured");
      check(found);
      return found;
    });
  }

  /** Waits until the slave has this many processes with the command line, and returns their pids. */
  processes(commandLine: string, count: number): Promise<string[]> {
    return this.until(`${count} of \`${commandLine}\``, async () => {
      const pids = (await this.onSlave(`pgrep -fx '${commandLine}' || true`)).split("\n").filter(Boolean);
      expect(pids).toHaveLength(count);
      return pids;
    });
  }

  /** The folder of a process's cgroup, on cgroup v1 in the hierarchy of the pids controller. */
  async cgroupOf(pid: string | undefined): Promise<string> {
    const lines = await this.onSlave(`cat /proc/${pid}/cgroup`);
    const v1 = /^\d+:pids:(.*)$/m.exec(lines)?.[1];
    return `/sys/fs/cgroup${v1 ? `/pids${v1}` : /^0::(.*)$/m.exec(lines)?.[1]}`;
  }

  until<T>(what: string, check: () => Promise<T>): Promise<T> {
    return until(what, this.timeoutSeconds, async () => ({ value: await check() })).then(({ value }) => value);
  }

  private get address(): string | undefined {
    return this.cluster.outputs.machines.find(({ role }) => role === "slave")?.address;
  }

  /** Mesos remembers the failures of earlier runs. The neighbour's id is also its host name. */
  private readonly run = randomInt(1e6);
  private id(name: string): string {
    return name === "neighbour" ? neighbour : `${group}/${name}-${this.run}`;
  }

  private async create(kind: "apps" | "pods", name: string, definition: object): Promise<string> {
    const path = `/v2/${kind}/${this.id(name)}`;
    const body = { id: `/${this.id(name)}`, ...definition };
    await this.endpoint.marathon(`/v2/${kind}`, { method: "POST", body, timeoutSeconds: this.timeoutSeconds });
    return path;
  }

  private agentProcess(): Promise<string> {
    return this.onSlave("systemctl show --property=MainPID,NRestarts mesos-agent");
  }
}

/** A command line that no other process has. */
const uniqueSleep = () => `sleep 900.${randomInt(1e9)}`;

/** Leaves a process behind that has its own session, has no parent, and ignores SIGTERM. */
const detaching = (command: string) => `(trap '' TERM; setsid ${command} &)`;

/** They are independent of each other, and may run at the same time. */
export const limitScenarios: Record<string, (trial: LimitsTrial) => Promise<void>> = {
  async "a memory hog is killed, and reported as out of memory"(trial) {
    await trial.app("hog", { cmd: holding(200) });
    await trial.pod("hog-pod", { hog: { shell: holding(200) }, other: { shell: "exec sleep 900", mem: 256 } });
    expect(await trial.failureMessage("hog")).toMatch(/: out of memory \(memory limit: 32 MB\)$/);
    expect(await trial.failureReason("hog")).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
    expect(await trial.failureReason("hog-pod")).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
  },

  async "a process flood stops at the task's limit"(trial) {
    const gate = uniqueSleep();
    const flood = "exec perl -e 'for (1..300) { defined($p = fork) or exit 9; $p or sleep 900, exit } sleep 900'";
    await trial.app("flood", { mem: 128, cmd: `${gate}; ${flood}` });
    const [pid] = await trial.processes(gate, 1);
    // The real limit is too many processes for a test host.
    const limit = `${await trial.cgroupOf(pid)}/pids.max`;
    expect(Number(await trial.onSlave(`cat ${limit} && echo 50 >${limit} && kill ${pid}`))).toBe(4096);
    expect(await trial.failureMessage("flood")).toBe(
      "Command exited with status 9: could not start a process (limit: 50 processes and threads)",
    );
  },

  async "a busy loop runs with its weight, and within its hard limit"(trial) {
    const paths = [
      await trial.app("busy", { cmd: busyLoop }),
      await trial.app("capped", { cmd: busyLoop, cpus: 0.05, resourceLimits: { cpus: 0.05 } }),
    ];
    const isBusy = ({ cpus }: TaskUsage) => expect(cpus.used).toBeGreaterThan(0);
    await trial.usage("busy", isBusy, 1_000);
    const { cpus } = await trial.usage("capped", isBusy, 3_000);
    expect(cpus).toMatchObject({ requested: 0.05, limit: 0.05 });
    expect(cpus.used).toBeLessThan(0.1);
    for (const path of paths) await trial.remove(path);
  },

  async "a detached child dies when its task is killed, exits, or loses its executor"(trial) {
    const start = async (name: string) => {
      const [child, main] = [uniqueSleep(), uniqueSleep()];
      const path = await trial.app(name, { cmd: `${detaching(child)}; exec ${main}`, taskKillGracePeriodSeconds: 1 });
      await trial.processes(child, 1);
      const [pid] = await trial.processes(main, 1);
      return { child, path, pid, cgroup: await trial.cgroupOf(pid) };
    };
    const [killed, exiting, orphan] = await Promise.all([start("killed"), start("exiting"), start("orphan")]);
    await trial.remove(killed.path);
    await trial.onSlave(`kill ${exiting.pid} && kill -KILL $(ps -o ppid= -p ${orphan.pid})`);
    for (const { child, cgroup } of [killed, exiting, orphan]) {
      await trial.processes(child, 0);
      await trial.until("the cgroup's removal", () => trial.onSlave(`[ ! -e ${cgroup.replace(/\/task$/, "")} ]`));
    }
  },

  async "a full sandbox or persistent volume kills its task"(trial) {
    const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 12 } }];
    await trial.app("sandbox", { disk: 10, cmd: filling("file") });
    await trial.app("docker-sandbox", { disk: 10, cmd: filling("$MESOS_SANDBOX/file"), container });
    await trial.app("volume", {
      role: group,
      disk: 1,
      cmd: filling("data/file"),
      container: { type: "MESOS", volumes },
    });
    for (const name of ["sandbox", "docker-sandbox"]) {
      expect(await trial.failureMessage(name)).toMatch(/^Disk usage \(\d+ MB\) exceeds quota \(10 MB\)$/);
      expect(await trial.failureReason(name)).toBe("REASON_CONTAINER_LIMITATION_DISK");
    }
    expect(await trial.failureMessage("volume")).toMatch(
      /exceeds quota \(12 MB\) of volume data\. Restarts fail too, until you delete files under \/\S+\/volumes on the slave$/,
    );
  },

  async "every kind of task reports its usage, and may use its `resourceLimits`"(trial) {
    const burst = { cmd: holding(48), resourceLimits: { mem: 96 } };
    await trial.app("burst", burst);
    await trial.app("docker-burst", { ...burst, container });
    await trial.pod("pod", {
      plain: { shell: holding(24), mem: 48 },
      boxed: { shell: holding(24), mem: 48, hasImage: true },
    });
    for (const name of ["burst", "docker-burst", "pod"]) {
      const { memoryMb } = await trial.usage(name, ({ memoryMb }) => expect(memoryMb.used).toBeGreaterThan(48));
      expect(memoryMb.limit).toBe(96);
      expect(memoryMb.used).toBeLessThan(64);
    }
  },
};

/** Restarts the agent under a command task, which keeps its process and its limit. It must not run beside a scenario. */
export async function survivesAgentRestart(trial: LimitsTrial): Promise<void> {
  const gate = uniqueSleep();
  await trial.app("survivor", { cmd: `${gate}; ${holding(200)}` });
  const pids = await trial.processes(gate, 1);
  await trial.usage("survivor");
  await trial.onSlave("systemctl daemon-reload && systemctl restart mesos-agent");
  await trial.usage("survivor");
  expect(await trial.processes(gate, 1)).toEqual(pids);
  await trial.onSlave(`kill ${pids[0]}`);
  expect(await trial.failureReason("survivor")).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
}

/** Checks the limits of all tasks together. It lowers one for a while, so it must not run beside a scenario. */
export async function protectsServices(trial: LimitsTrial): Promise<void> {
  const gate = uniqueSleep();
  const path = await trial.app("probe", { cmd: `exec ${gate}` });
  const root = (await trial.cgroupOf((await trial.processes(gate, 1))[0])).replace(/(\/[^/]+){2}$/, "");
  await trial.remove(path);
  expect(root).toMatch(/\/drover-tasks$/);
  const isV1 = root.startsWith("/sys/fs/cgroup/pids/");
  const file = (name: string) => `${isV1 ? root.replace("/pids/", `/${name.split(".")[0]}/`) : root}/${name}`;
  const read = async (path: string) => Number(await trial.onSlave(`cat ${path}`));
  const limitFile = file(isV1 ? "memory.limit_in_bytes" : "memory.max");
  const limit = await read(limitFile);
  const machine = Number(await trial.onSlave("awk '/^MemTotal:/ { print $2 }' /proc/meminfo")) * 1024;
  expect(limit).toBeLessThanOrEqual(Math.max(machine - 2 ** 30, machine / 2));
  expect(await read(file("pids.max"))).toBeLessThanOrEqual((await read("/proc/sys/kernel/pid_max")) * 0.75);
  expect(await read(file(isV1 ? "cpu.shares" : "cpu.weight"))).toBe(isV1 ? 204 : 20);

  // The real limit is too much memory for a test host. On v1, the limit with swap must never be the lower one.
  const setLimit = (bytes: number) => {
    const withSwap = (value: number) =>
      `[ ! -e ${file("memory.memsw.limit_in_bytes")} ] || echo ${value} >${file("memory.memsw.limit_in_bytes")}`;
    return trial.onSlave(`set -e; ${withSwap(-1)}; echo ${bytes} >${limitFile}; ${withSwap(bytes)}`);
  };
  const loweredMb = Math.ceil((await read(file(isV1 ? "memory.usage_in_bytes" : "memory.current"))) / 2 ** 20) + 128;
  try {
    await setLimit(loweredMb * 2 ** 20);
    await trial.app("unlimited", { cmd: holding(loweredMb + 64), resourceLimits: { mem: "unlimited" } });
    expect(await trial.failureMessage("unlimited")).toMatch(/: out of memory \(the slave's memory limit for all tasks/);
  } finally {
    await setLimit(limit);
  }
}
