import { rmSync } from "node:fs";
import { SshConnection } from "@drover/lib/ssh/connection";
import { Command } from "commander";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { persistentVolumesOn } from "../cluster/slave-volumes";
import { stateDir } from "../host/paths";
import { exportState } from "../pulumi/deployment";
import { forgetReplacement, machineToReplace } from "../pulumi/replacement";
import type { State, StateResource } from "../pulumi/state";
import { addReplace } from "./replace";
import { up } from "./up";

vi.mock("../host/paths", async (original) => ({
  ...(await original<object>()),
  stateDir: (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/replace-`),
}));
vi.mock("./up", async (original) => ({ ...(await original<object>()), up: vi.fn() }));
vi.mock("../cluster/slave-volumes");
vi.mock("../terminal/progress");
vi.mock("../cluster/ssh-targets", () => ({ sshTarget: () => ({}) }));
vi.mock("../../components/storage/gluster-options");
vi.mock("../pulumi/stack", () => ({
  environments: () => ["ci"],
  stackEnvironment: () => ({ policy: { deleteData: [] } }),
}));
vi.mock("../pulumi/deployment", async (original) => ({ ...(await original<object>()), exportState: vi.fn() }));
vi.mock("../cluster/outputs", () => ({
  runningOutputs: async () => ({
    machines: [
      { hostname: "ops110", role: "core", instance: "old" },
      { hostname: "slave-000", role: "slave" },
    ],
  }),
}));
vi.mock("../../operations/quorum/stability", () => ({ waitUntilStable: async () => {} }));

const machine = { urn: "::ops110", type: "docker:index/container:Container", id: "old" };
const guard = { urn: "::quorum-ops110", type: "drover:index:QuorumGuard", id: "quorum-ops110" };
const stateOf = (...resources: StateResource[]): State => ({ deployment: { resources } });

let isMarked: boolean;
beforeEach(() => {
  isMarked = false;
  forgetReplacement("ci");
  vi.mocked(exportState).mockResolvedValue(stateOf(machine, guard));
  const exec = async (command: string) => {
    const before = isMarked;
    isMarked = command.includes("touch");
    return before ? "removed" : "";
  };
  vi.spyOn(SshConnection, "connect").mockResolvedValue({ exec, close() {} } as unknown as SshConnection);
});
afterAll(() => rmSync(stateDir, { recursive: true }));

/** Runs `replace` with this update, and returns what remains for the next update. */
async function leftBy(update: () => Promise<number>) {
  vi.mocked(up).mockImplementation(update);
  const drover = new Command();
  addReplace(drover);
  await drover.parseAsync(["replace", "ops110", "-e", "ci", "--yes"], { from: "user" }).catch(() => {});
  return { isRequested: machineToReplace("ci", stateOf(machine)) !== undefined, isMarked };
}

it.each([
  ["its own checks", () => Promise.reject(new Error("the disk is full"))],
  ["a policy", async () => 1],
])("withdraws the request and the erase marker when `up` is stopped by %s", async (_, update) => {
  expect(await leftBy(update)).toEqual({ isRequested: false, isMarked: false });
});

it.each([
  ["was deleted", stateOf(machine, { ...guard, pendingReplacement: true })],
  [
    "was being deleted",
    { deployment: { resources: [machine, guard], pending_operations: [{ type: "deleting", resource: guard }] } },
  ],
])("keeps both when the machine's guard %s, even after a rejected second attempt", async (_, state) => {
  const begin = async () => {
    vi.mocked(exportState).mockResolvedValue(state);
    return 1;
  };
  expect(await leftBy(begin)).toEqual({ isRequested: true, isMarked: true });
  expect(await leftBy(async () => 1)).toEqual({ isRequested: true, isMarked: true });
});

const named = ["--delete-data", "slave:slave-000"];

it.each([
  ["does not permit deleting volumes that can move", undefined, [], [[]]],
  ["changes nothing when they cannot move", "no room", [], []],
  ["deletes the volumes of a named slave", undefined, named, [["slave:slave-000"]]],
])("the replacement of a slave %s", async (_, obstacle, args, permissions) => {
  vi.mocked(persistentVolumesOn).mockResolvedValue({
    volumes: [{ id: "db#data#1", app: "/db", path: "data" }],
    obstacle,
  });
  vi.mocked(up).mockReset().mockResolvedValue(0);
  const drover = new Command();
  addReplace(drover);
  await drover.parseAsync(["replace", "slave-000", "-e", "ci", "--yes", ...args], { from: "user" });
  expect(vi.mocked(up).mock.calls.map(([, options]) => options.deleteData)).toEqual(permissions);
  expect(process.exitCode).toBe(obstacle ? 2 : 0);
  process.exitCode = 0;
});
