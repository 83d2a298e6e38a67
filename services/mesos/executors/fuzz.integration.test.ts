import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { isTerminal } from "@drover/lib/mesos/types";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type TaskOptions, TestExecutors } from "./test/test-executors";

const NAME = "executors-fuzz";
const IMAGE = "debian:bookworm-slim";

let executors: TestExecutors;

beforeAll(async () => {
  executors = await TestExecutors.start(NAME);
}, 90_000);
afterAll(() => executors?.remove());

/** A seeded generator of integers from 0 to `below` - 1. */
function random(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return Math.floor((state / 0x80000000) * below);
  };
}

/** Sends bytes on a new connection, and waits until it closes or is idle for 200 ms. */
function send(port: number, bytes: Buffer): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port, timeout: 200 });
    for (const event of ["timeout", "error", "close"]) {
      socket.once(event, () => {
        socket.destroy();
        resolve();
      });
    }
    socket.resume();
    socket.end(bytes);
  });
}

it("an executor ignores malformed messages and messages that are not from its agent", async () => {
  await executors.launch("steady", { command: { value: "exec sleep 1000" } });
  await executors.reached("steady", "TASK_RUNNING");
  const address = readFileSync(join(executors.metaFolder("steady"), "pids/libprocess.pid"), "utf8");
  const port = Number(address.split(":").at(-1));
  await send(
    port,
    Buffer.from("POST /executor(1)/mesos.internal.ShutdownExecutorMessage HTTP/1.1\r\nContent-Length: 0\r\n\r\n"),
  );
  const next = random(7);
  const names = ["RunTask", "KillTask", "StatusUpdateAcknowledgement", "ReconnectExecutor", "Other", ""];
  const lengths = ["10", "-1", "99999999999999999999", "x", ""];
  for (let round = 0; round < 200; round++) {
    const body = Buffer.from(Array.from({ length: next(60) }, () => next(256)));
    const path = `/${address.split("@")[0]}/mesos.internal.${names[next(names.length)]}Message`;
    const length = next(2) === 0 ? body.length : lengths[next(lengths.length)];
    const head = `POST ${path} HTTP/1.1\r\nContent-Length: ${length}\r\n${next(4) === 0 ? "Transfer-Encoding: chunked\r\n" : ""}\r\n`;
    await send(port, next(5) === 0 ? body : Buffer.concat([Buffer.from(head), body]));
  }
  expect(executors.statesOf("steady").at(-1)).toBe("TASK_RUNNING");
  await executors.kill("steady", 0);
  await executors.reached("steady", "TASK_KILLED");
});

it("tasks with unusual values get a terminal status without crashing their executor", async () => {
  const next = random(11);
  const pick = <T>(...values: T[]): T => values[next(values.length)] as T;
  const text = () =>
    pick("", "-", "--help", "a b", "\n", "x".repeat(5000), "../..", "/", "a:b:c", '",=', "é\u0000", "$(id)");
  const number = () => pick(0, 1e-9, 0.1, 1e18);
  const times = () => ({ delay_seconds: number(), interval_seconds: pick(0.1, 1e18), timeout_seconds: number() });
  const odd = (inDocker: boolean): TaskOptions => ({
    command: {
      shell: pick(true, false),
      value: pick("true", "exit 1", text()),
      arguments: [text(), text()],
      environment: { variables: [{ name: pick("A", "A=B", text()) || "A", value: text() }] },
    },
    max_completion_time: { nanoseconds: pick(3e9, 1, 9e18) },
    health_check: {
      type: pick("TCP", "HTTP"),
      http: { port: 0, path: `/${text()}` },
      tcp: { port: 70_000 },
      ...times(),
    },
    check: { type: "COMMAND", command: { command: { value: text() } }, ...times() },
    ...(inDocker && {
      container: {
        type: "DOCKER",
        hostname: text(),
        docker: { image: IMAGE, parameters: [{ key: pick("label", "env", "volume", text()), value: text() }] },
        volumes: [{ container_path: text(), host_path: text(), mode: pick("RO", "RW") }],
      },
    }),
  });
  const ids = Array.from({ length: 24 }, (_, index) => `odd-${index}`);
  for (const [index, id] of ids.entries()) await executors.launch(id, odd(index % 2 === 0));
  const inPods = Array.from({ length: 8 }, (_, index) => `odd-member-${index}`);
  for (const [index, id] of inPods.entries()) {
    const task = odd(false);
    const secret = { type: "VALUE" as const, value: { data: btoa("x") } };
    const environment = { variables: [{ name: `${text()}_FILE`, type: "SECRET" as const, secret }] };
    const command = {
      ...task.command,
      environment,
      uris: pick([], [{ value: `/nowhere/${text()}`, output_file: text() }]),
    };
    const mesos = index % 2 === 0 ? { image: { type: "DOCKER" as const, docker: { name: IMAGE } } } : {};
    await executors.launchPod(`odd-pod-${index}`, { [id]: { ...task, command, container: { type: "MESOS", mesos } } });
  }
  for (const id of [...ids, ...inPods]) {
    const last = await executors.status(id, ({ state }) => isTerminal(state));
    expect(last.source, JSON.stringify(last)).toBe("SOURCE_EXECUTOR");
  }
  expect((await executors.agent.get("/health")).status).toBe(200);
}, 120_000);

it("an agent survives malformed requests and runs the next task", async () => {
  const next = random(13);
  const pick = <T>(...values: T[]): T => values[next(values.length)] as T;
  const id = () => pick<unknown>({}, { value: "" }, { value: "../.." }, { value: "x".repeat(5000) }, 7, null, []);
  const types = ["SUBSCRIBE", "UPDATE", "MESSAGE", "WAIT_CONTAINER", "KILL_CONTAINER", "READ_FILE", "LIST_FILES", "X"];
  const messages = ["RegisterExecutor", "ReregisterExecutor", "StatusUpdate", "ExecutorToFramework"];
  const post = (path: string, header: string, body: Buffer) => {
    const head = `POST ${path} HTTP/1.1\r\n${header}\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n`;
    return send(executors.agent.port, Buffer.concat([Buffer.from(head), body]));
  };
  for (let round = 0; round < 200; round++) {
    const [api, type] = [pick("/api/v1", "/api/v1/executor"), pick(...types)];
    const fields = {
      container_id: id(),
      status: { task_id: id() },
      path: pick("", "/..", "\0"),
      offset: pick(0, -1, 1e19),
    };
    const call = { type, framework_id: id(), executor_id: id(), [type.toLowerCase()]: fields };
    const bytes = Buffer.from(Array.from({ length: next(60) }, () => next(256)));
    await Promise.all([
      post(api, "Content-Type: application/json", Buffer.from(JSON.stringify(call))),
      post(api, "Content-Type: application/x-protobuf", bytes),
      post(`/slave(1)/mesos.internal.${pick(...messages)}Message`, "Libprocess-From: executor(1)@127.0.0.1:1", bytes),
    ]);
  }
  await executors.launch("after", { command: { value: "true" } });
  await executors.reached("after", "TASK_FINISHED");
}, 90_000);
