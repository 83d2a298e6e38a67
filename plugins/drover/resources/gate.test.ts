import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { SshConnection, type SshTarget } from "@drover/lib/ssh/connection";
import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { afterAll, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { CoreRoutes } from "../quorum/core-routes";
import { unknown } from "../server/values";
import { updateOf, withoutWaiting } from "../test/operation";
import { gate as createGate, type GateInputs } from "./gate";

vi.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(setImmediate) }));

const update = withoutWaiting(updateOf(3));
const members = update.environment.core.map(({ hostname, address }) => ({ hostname, address }));
const [ops1, ops2, ops3] = members.map(({ address }) => address) as [string, string, string];
const gate = createGate(new CoreRoutes());
const quiet = () => {};

/** Addresses whose services respond but are out of sync. */
let behind: string[];
/** Addresses whose services have no leader. */
let leaderless: string[];
/** Addresses whose services accept connections but have no routes yet. */
let starting: string[];
/** Addresses that refuse connections. */
let stopped: string[];

/** A core machine's response, for any of its services. */
function answer(question: string, address: string): string {
  const isBehind = behind.includes(address);
  const http = (status: number, body = {}) => `HTTP/1.0 ${status} x\r\n\r\n${JSON.stringify(body)}`;
  if (question === "srvr") return isBehind ? "not currently serving requests" : "Mode: follower";
  if (!question.includes(btoa("core:secret"))) return http(401);
  if (starting.includes(address)) return "HTTP/1.0 404 Not Found\r\n\r\n404 Not Found.";
  if (question.includes("/metrics/snapshot")) return http(200, { "registrar/log/recovered": isBehind ? 0 : 1 });
  if (leaderless.includes(address)) return http(503);
  return http(question.includes("/redirect") ? 307 : 200);
}

const servers = members.map(({ address }) =>
  createServer((socket) => socket.on("error", quiet).once("data", (got) => socket.end(answer(String(got), address)))),
);
await Promise.all(servers.map((server) => once(server.listen(0, "127.0.0.1"), "listening")));
afterAll(() => {
  for (const server of servers) server.close();
});

/** A connection on which every health command succeeds. */
const connection = {
  exec: async () => JSON.stringify({ core: [{ user: "core", password: "secret" }] }),
  async dial(address: string) {
    if (stopped.includes(address)) throw new Error("connection refused");
    const server = servers[members.findIndex((member) => member.address === address)];
    return connect((server?.address() as AddressInfo | undefined)?.port ?? 1, "127.0.0.1");
  },
  onClose: quiet,
  close: quiet,
} as unknown as SshConnection;

beforeEach(() => {
  [behind, leaderless, starting, stopped] = [[], [], [], []];
  vi.spyOn(SshConnection, "connect").mockResolvedValue(connection);
});

function first(container: string, voters?: number) {
  const machine = { ...members[0], stack: "local" } as unknown as SshTarget;
  const inputs: GateInputs = { machine, container, health: ["true"], containerId: "a", voters, timeoutSeconds: 0 };
  return { ...inputs, ...(voters && { members }) } as Parameters<typeof gate.update>[0];
}

it("a quorum member's gate is replaced with its container, but not with its machine, which has a guard", () => {
  const replaced = (olds: ReturnType<typeof first>, more = {}) =>
    gate.replacedBy?.({ ...olds, containerId: unknown, ...more }, olds);
  expect(replaced(first("zookeeper", 3))).toEqual(["containerId"]);
  expect(replaced(first("zookeeper", 3), { machine: unknown })).toEqual([]);
  expect(replaced(first("marathon"))).toEqual([]);
});

it.each(["zookeeper", "mesos-master"])("keeps %s while another member is down", async (service) => {
  behind = [ops3];
  await expect(gate.remove?.(first(service, 3), quiet)).rejects.toThrow(/on ops1 without losing quorum.* on ops3/);
});

it("keeps a master while another has recovered its log but has no leader", async () => {
  leaderless = [ops2];
  await expect(gate.remove?.(first("mesos-master", 3), quiet)).rejects.toThrow(
    /without losing quorum.*ops2 has no leader/,
  );
});

it("reports the HTTP status of a master that is still starting", async () => {
  starting = [ops2];
  await expect(gate.remove?.(first("mesos-master", 3), quiet)).rejects.toThrow("ops2 is not ready: HTTP 404");
});

it("does not treat a member as down when no machine can be queried", async () => {
  vi.spyOn(SshConnection, "connect").mockRejectedValue(new Error("no route"));
  await expect(gate.remove?.(first("zookeeper", 3), quiet)).rejects.toThrow("no route");
});

it("replaces an unhealthy member regardless of the others, and waits for its successor", async () => {
  behind = [ops1, ops3];
  await gate.remove?.(first("mesos-master", 3), quiet);
  await expect(gate.create(first("mesos-master", 3), quiet)).rejects.toThrow("has not recovered its replicated log");
});

it("the first start does not wait for a member whose peers are not running yet", async () => {
  stopped = [ops3];
  leaderless = [ops1];
  await expect(gate.create(first("mesos-master", 3), quiet, update)).resolves.toEqual({});
});

it("waits for a replaced member while its peers elect a leader", async () => {
  leaderless = [ops1, ops2, ops3];
  await expect(gate.create(first("mesos-master", 3), quiet, update)).rejects.toThrow("has no leader");
});

it.each([
  ["a targeted update", update],
  ["a targeted destroy", { kind: "destroy" } as const],
])("keeps a member in %s while another is stopped", async (_, operation) => {
  stopped = [ops3];
  await expect(gate.remove?.(first("zookeeper", 3), quiet, operation)).rejects.toThrow(
    /on ops1 without losing quorum.* on ops3/,
  );
});

it.each([1, 5])("changes a member for a core of %i only after the resize has stopped it", async (size) => {
  const remove = () => gate.remove?.(first("zookeeper", 3), quiet, updateOf(size));
  await expect(remove()).rejects.toThrow("Resize the core without --target");
  stopped = [ops1, ops2, ops3];
  await remove();
});

it("takes the members of a gate in older state from the run's configuration", async () => {
  const olds = { ...first("zookeeper", 3), members: undefined } as Parameters<typeof gate.update>[0];
  await gate.remove?.(olds, quiet, update);
  stopped = [ops3];
  await expect(gate.remove?.(olds, quiet, update)).rejects.toThrow(/on ops1 without losing quorum.* on ops3/);
  await expect(gate.remove?.(olds, quiet, updateOf(1))).rejects.toThrow("Resize the core without --target");
  await expect(gate.remove?.(olds, quiet)).rejects.toThrow("quorum members are unknown");
  await gate.remove?.(olds, quiet, { kind: "destroy" });
});

it("waits for the quorum as long as the current drover:gateTimeoutSeconds says", async () => {
  behind = [ops3];
  const olds = { ...first("zookeeper", 3), timeoutSeconds: 1 };
  await expect(gate.remove?.(olds, quiet, update)).rejects.toThrow("(after 0 s)");
});

it("waits longer for a service when drover:readyTimeoutSeconds is raised", async () => {
  useReadyTimeout(600);
  onTestFinished(() => useReadyTimeout(300));
  const inputs = { ...first("marathon"), timeoutSeconds: 0.6 };
  leaderless = [ops1];
  await expect(gate.update(inputs, { ...inputs, containerId: "b" }, quiet)).rejects.toThrow(") 2 s after its change");
});

it.each(["mesos-master", "marathon", "chronos"])("%s passes only when it has a leader", async (service) => {
  const changed = () => gate.update(first(service), { ...first(service), containerId: "b" }, quiet);
  await changed();
  leaderless = [ops1];
  await expect(changed()).rejects.toThrow(/on ops1 has no leader.*To roll back/);
});
