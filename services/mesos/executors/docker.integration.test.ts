import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ContainerInfo, TaskInfo } from "@drover/lib/mesos/types";
import { docker, testNetwork } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import type { ContainerInspectInfo } from "dockerode";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type TaskOptions, TestExecutors } from "./test/test-executors";

const IMAGE = "debian:bookworm-slim";
const NAME = "executors-docker";
const FAST_CHECKS = { delay_seconds: 0, interval_seconds: 0.2, grace_period_seconds: 20 };

let executors: TestExecutors;
let scratch: string;

beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), `${NAME}-`));
  const dns = { docker: [{ network_mode: "BRIDGE", dns: { nameservers: ["127.0.0.1"], search: ["example.test"] } }] };
  executors = await TestExecutors.start(NAME, { MESOS_DEFAULT_CONTAINER_DNS: JSON.stringify(dns) });
}, 90_000);
afterAll(async () => {
  await executors?.remove();
  rmSync(scratch, { recursive: true });
});

type Docker = NonNullable<ContainerInfo["docker"]>;

function inDocker(
  value: string,
  { parameters = [], ...settings }: Partial<Docker> = {},
  container: Partial<ContainerInfo> = {},
  task: TaskOptions = {},
): TaskOptions {
  const kill_policy = { grace_period: { nanoseconds: 0 } };
  const label = { key: "label", value: `drover.test=${NAME}` };
  const info = { image: IMAGE, network: "HOST" as const, parameters: [label, ...parameters], ...settings };
  return { command: { value }, container: { type: "DOCKER", docker: info, ...container }, kill_policy, ...task };
}

/** The `docker inspect` result from a task's start. */
async function inspection(id: string): Promise<ContainerInspectInfo> {
  const { data = "" } = await executors.reached(id, "TASK_RUNNING");
  return JSON.parse(Buffer.from(data, "base64").toString())[0];
}

it("applies an app's options to its container", async () => {
  const volume = await docker("volume", "create", "--label", `drover.test=${NAME}`);
  const hostPort = executors.agent.taskPort;
  const source = { type: "DOCKER_VOLUME" as const, docker_volume: { driver: "local", name: volume } };
  const environment = {
    variables: [
      { name: "LINES", value: "a\nb" },
      { name: "SPACE", value: " x " },
    ],
  };
  const parameters = Object.entries({ "shm-size": "5m", ulimit: "nofile=99:99", "cap-add": "SYS_NICE", init: "true" });
  const script = `set -e; grep -q example.test /etc/resolv.conf; test "$LINES$SPACE" = "a\nb x "; echo x > /inner/file; cat /host/known
    ! touch /host/x 2>/dev/null; echo y > /volume/file; test "$(ulimit -n)" = 99; test "$(hostname)" = box; exec sleep 1000`;
  await executors.launch(
    "options",
    inDocker(
      script,
      {
        network: "BRIDGE",
        port_mappings: [{ host_port: hostPort, container_port: 80, protocol: "udp" }],
        parameters: parameters.map(([key, value]) => ({ key, value })),
      },
      {
        hostname: "box",
        volumes: [
          { container_path: "/host", host_path: scratch, mode: "RO" },
          { container_path: "/inner", host_path: "data/inner", mode: "RW" },
          { container_path: "/volume", mode: "RW", source },
        ],
      },
      {
        ports: [hostPort],
        command: { value: script, environment },
        limits: { mem: { value: "Infinity" }, cpus: { value: 0.5 } },
      },
    ),
  );
  execFileSync("sh", ["-c", `echo known > ${scratch}/known`]);
  const { HostConfig, Name, NetworkSettings, Config } = await inspection("options");
  const { container_status } = await executors.reached("options", "TASK_RUNNING");
  expect(Name).toBe(`/mesos-${container_status?.container_id?.value}`);
  expect(Config.Labels).toMatchObject({ "mesos.task": "options" });
  expect(container_status?.network_infos?.[0]?.ip_addresses?.[0]?.ip_address).toBe(
    NetworkSettings.Networks.bridge?.IPAddress,
  );
  expect(HostConfig).toMatchObject({
    CpuShares: 102,
    CpuQuota: 50_000,
    Memory: 0,
    MemoryReservation: 32 << 20,
    ShmSize: 5 << 20,
    CapAdd: ["CAP_SYS_NICE"],
    Init: true,
    PortBindings: { "80/udp": [{ HostPort: String(hostPort) }] },
  });
  await waitFor("the volume", async () => {
    const folder = await docker("volume", "inspect", "--format", "{{.Mountpoint}}", volume);
    return readFileSync(join(folder, "file"), "utf8") === "y\n";
  });
  expect(executors.read("options", "stdout")).toBe("known\n");
  expect(executors.read("options", "data/inner/file")).toBe("x\n");
  await executors.kill("options", 0);
  await executors.reached("options", "TASK_KILLED");
  await docker("rm", "--force", Name.slice(1));
  await docker("volume", "rm", volume);
});

it("a killed container gets its grace period and is TASK_KILLED even when it exits 0", async () => {
  await executors.launch("graceful", inDocker("trap 'sleep 1; exit 0' TERM; echo up; sleep 1000 & wait"));
  await executors.reached("graceful", "TASK_RUNNING");
  await waitFor("its trap", () => executors.read("graceful", "stdout") === "up\n");
  await executors.kill("graceful", 600);
  expect(await executors.reached("graceful", "TASK_KILLED")).toMatchObject({
    message: "Container exited with status 0",
  });
});

it("an out-of-memory kill is reported with the limit, also for a child of the shell", async () => {
  const allocate = `perl -e 'push @a, "x" x 1e6 while 1'`;
  await executors.launch("greedy", inDocker(`${allocate}; exit $?`));
  const { message } = await executors.reached("greedy", "TASK_FAILED");
  expect(message).toMatch(/^Container exited with status 137: .*out of memory \(memory limit: 32 MB\)$/);
});

it("a container that ignores SIGTERM is killed after its grace period or its time limit", async () => {
  const ignoreTerm = "trap '' TERM; echo up; while :; do sleep 0.1; done";
  await executors.launch("ignores-term", inDocker(ignoreTerm));
  await executors.launch("late", inDocker(ignoreTerm, {}, {}, { max_completion_time: { nanoseconds: 1e9 } }));
  await executors.reached("ignores-term", "TASK_RUNNING");
  await waitFor("its trap", () => executors.read("ignores-term", "stdout") === "up\n");
  await executors.kill("ignores-term", 2);
  const killed = await executors.reached("ignores-term", "TASK_KILLED");
  expect(killed.message).toBe("Container exited with status 137");
  expect(executors.statesOf("ignores-term")).toEqual(["TASK_STARTING", "TASK_RUNNING", "TASK_KILLING", "TASK_KILLED"]);
  expect(await executors.reached("late", "TASK_FAILED")).toMatchObject({
    reason: "REASON_MAX_COMPLETION_TIME_REACHED",
  });
});

it("runs HTTP, TCP and command health checks, and general checks, in the task's network", async () => {
  const health = (check: TaskInfo["health_check"]) => ({ health_check: { ...check, ...FAST_CHECKS } });
  const web = `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 8080, Listen => 5, ReuseAddr => 1);
    while ($c = $s->accept) { $l = <$c>; while (<$c> =~ /\\S/) {}
      print $c $l =~ m{ / } ? "HTTP/1.1 302 Found\\r\\nLocation: /in\\r\\n\\r\\n" : $l =~ m{ /in } ? "HTTP/1.1 204 No\\r\\n\\r\\n" : "HTTP/1.1 500 Oops\\r\\n\\r\\n"; close $c }'`;
  const bridge = { network: "BRIDGE" as const };
  const check = { type: "HTTP" as const, http: { port: 8080, path: "/" }, delay_seconds: 0, interval_seconds: 0.2 };
  await executors.launch(
    "http",
    inDocker(web, bridge, {}, { ...health({ type: "HTTP", http: { port: 8080, path: "/" } }), check }),
  );
  await executors.launch("tcp", inDocker(web, bridge, {}, health({ type: "TCP", tcp: { port: 8080 } })));
  const command = { value: "test -e /tmp/up" };
  await executors.launch(
    "command",
    inDocker("touch /tmp/up; exec sleep 1000", {}, {}, health({ type: "COMMAND", command })),
  );
  for (const id of ["http", "tcp", "command"]) {
    expect(await executors.status(id, ({ healthy }) => healthy === true)).toMatchObject({
      state: "TASK_RUNNING",
      reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED",
    });
  }
  const isCheckUpdate = ({ reason }: { reason?: string }) => reason === "REASON_TASK_CHECK_STATUS_UPDATED";
  expect(await executors.status("http", isCheckUpdate)).toMatchObject({
    check_status: { type: "HTTP", http: { status_code: 204 } },
  });
  const failing = { type: "HTTP" as const, http: { port: 8080, path: "/broken" }, consecutive_failures: 2 };
  await executors.launch(
    "unhealthy",
    inDocker(web, bridge, {}, { health_check: { ...failing, ...FAST_CHECKS, grace_period_seconds: 0 } }),
  );
  expect(await executors.reached("unhealthy", "TASK_KILLED")).toMatchObject({ healthy: false });
  for (const id of ["http", "tcp", "command"]) await executors.kill(id, 0);
});

it("an HTTPS health check accepts any certificate, and an HTTP check of that port fails", async () => {
  const files = ["key", "certificate"].map((name) => join(scratch, name));
  const [key = "", certificate = ""] = files;
  const request = [
    "req",
    "-x509",
    "-newkey",
    "rsa:2048",
    "-nodes",
    "-subj",
    "/CN=test",
    "-keyout",
    key,
    "-out",
    certificate,
  ];
  execFileSync("openssl", request, { stdio: "ignore" });
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, (_, response) =>
    response.end(),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const check = (scheme: string) => ({
    type: "HTTP" as const,
    http: { port, path: "/", scheme },
    consecutive_failures: 1,
  });
  const grace = { grace_period_seconds: 0 };
  try {
    await executors.launch(
      "https",
      inDocker("exec sleep 1000", {}, {}, { health_check: { ...check("https"), ...FAST_CHECKS } }),
    );
    await executors.launch(
      "plain",
      inDocker("exec sleep 1000", {}, {}, { health_check: { ...check("http"), ...FAST_CHECKS, ...grace } }),
    );
    await executors.status("https", ({ healthy }) => healthy === true);
    await executors.reached("plain", "TASK_KILLED");
    await executors.kill("https", 0);
  } finally {
    server.close();
  }
});

it("an invalid task fails with the reason", async () => {
  await executors.launch("parameter", inDocker("true", { parameters: [{ key: "no-such-option", value: "x" }] }));
  await executors.launch(
    "port",
    inDocker("true", { network: "BRIDGE", port_mappings: [{ host_port: 9, container_port: 9 }] }),
  );
  await executors.launch(
    "path",
    inDocker("true", {}, { volumes: [{ container_path: "/x", host_path: "../../x", mode: "RW" }] }),
  );
  await executors.launch("program", { ...inDocker(""), command: { shell: false, value: "/no-such-program" } });
  const reasons = {
    parameter: "no-such-option",
    port: "Port [9] not included",
    path: "inside the sandbox",
    program: "/no-such-program",
  };
  for (const [id, reason] of Object.entries(reasons))
    expect((await executors.reached(id, "TASK_FAILED")).message).toContain(reason);
});

it("rotates output at the size limit", async () => {
  const variables = [{ name: "CONTAINER_LOGGER_MAX_STDOUT_SIZE", value: "100KB" }];
  const command = { value: "seq 100000; echo last", environment: { variables } };
  await executors.launch("verbose", inDocker("", {}, {}, { command }));
  await executors.reached("verbose", "TASK_FINISHED");
  const sizes = ["stdout", "stdout.1"].map((name) => statSync(join(executors.sandbox("verbose"), name)).size);
  for (const size of sizes) expect(size).toBeLessThanOrEqual(100 << 10);
  const text = executors.read("verbose", "stdout.1") + executors.read("verbose", "stdout");
  expect(text.endsWith("\n99999\n100000\nlast\n")).toBe(true);
});

it("a task survives an agent restart without losing output or its terminal status", async () => {
  const script = "i=0; while [ ! -e $MESOS_SANDBOX/stop ]; do i=$((i+1)); echo $i; sleep 0.05; done";
  await executors.launch("counter", inDocker(script));
  await executors.launch("short", inDocker("while [ ! -e $MESOS_SANDBOX/stop ]; do sleep 0.05; done"));
  await executors.reached("counter", "TASK_RUNNING");
  await executors.reached("short", "TASK_RUNNING");
  await executors.killAgent();
  execFileSync("touch", [join(executors.sandbox("short"), "stop")]);
  executors.agent.start();
  await executors.reached("short", "TASK_FINISHED");
  execFileSync("touch", [join(executors.sandbox("counter"), "stop")]);
  expect(await executors.reached("counter", "TASK_FINISHED")).toMatchObject({
    message: "Container exited with status 0",
  });
  const numbers = executors.read("counter", "stdout").trimEnd().split("\n").map(Number);
  expect(numbers).toEqual(numbers.map((_, index) => index + 1));
});

it("a secret named …_FILE is readable by any user in the container, and hidden from the host", async () => {
  const secret = { type: "VALUE" as const, value: { data: btoa("correct\nhorse") } };
  const parameters = Object.entries({ user: "nobody", "read-only": "true" }).map(([key, value]) => ({ key, value }));
  const withSecret = (name: string) => {
    const command = {
      value: "exec sleep 1000",
      environment: { variables: [{ name, type: "SECRET" as const, secret }] },
    };
    return inDocker("", { parameters }, {}, { command });
  };
  await executors.launch("secret", withSecret("KEY_FILE"));
  const inspected = await inspection("secret");
  expect(JSON.stringify(inspected)).not.toContain("horse");
  const sources = inspected.Mounts.filter(({ Destination }) => Destination === "/run/secrets/KEY_FILE");
  expect(sources.map(({ Source }) => existsSync(Source))).toEqual([false]);
  expect(await docker("exec", inspected.Id, "sh", "-c", 'cat "$KEY_FILE"')).toBe("correct\nhorse");

  await executors.launch("bad-name", withSecret("../KEY_FILE"));
  expect((await executors.reached("bad-name", "TASK_FAILED")).message).toContain("only letters, digits");
});

it("DROVER_MOUNT_… chooses a secret file's path, and can make it executable", async () => {
  const variables = [
    {
      name: "TOOL_FILE",
      type: "SECRET" as const,
      secret: { type: "VALUE" as const, value: { data: btoa("echo hi") } },
    },
    { name: "DROVER_MOUNT_TOOL_FILE", value: "/opt/a,source=b/my-tool:x" },
  ];
  const command = { value: "exec sleep 1000", environment: { variables } };
  await executors.launch("mounted", inDocker("", {}, {}, { command }));
  const { Id } = await inspection("mounted");
  expect(await docker("exec", Id, "sh", "-c", 'echo "$TOOL_FILE"; "$TOOL_FILE"')).toBe("/opt/a,source=b/my-tool\nhi");
});

it("a TCP check reaches a container on a user-defined network", async () => {
  const { name } = await testNetwork();
  const listen =
    "exec perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 80, Listen => 5); 1 while $s->accept'";
  const check = { type: "TCP" as const, tcp: { port: 80 }, delay_seconds: 0, interval_seconds: 0.2 };
  await executors.launch("own", inDocker(listen, { network: "USER" }, { network_infos: [{ name }] }, { check }));
  expect((await inspection("own")).HostConfig).toMatchObject({ NetworkMode: name });
  await executors.status("own", ({ check_status }) => Object(check_status?.tcp).succeeded === true);
});
