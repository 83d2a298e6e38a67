import { beforeEach, expect, it, vi } from "vitest";
import { eraseMarkerFile } from "../../operations/quorum/stores";
import { machineToReplace } from "../pulumi/replacement";
import type { PendingOperation, StateResource } from "../pulumi/state";
import { MockProject } from "../test/mock-project";
import { runCommand } from "../test/run-command";
import { addReplace } from "./replace";
import { up } from "./up";

vi.mock("@drover/lib/roots", async (original) => {
  const [{ mkdtempSync }, { tmpdir }] = await Promise.all([import("node:fs"), import("node:os")]);
  vi.stubEnv("DROVER_STATE_DIR", undefined);
  return { ...(await original<object>()), projectRoot: mkdtempSync(`${tmpdir()}/drover-replace-`) };
});
vi.mock("node:crypto", async (original) => (await import("../test/fast-keys")).withFastKeys(await original()));
// The update needs Pulumi and Docker, and the quorum check a ZooKeeper.
vi.mock("./up", async (original) => ({ ...(await original<object>()), up: vi.fn() }));
vi.mock("../../operations/quorum/stability", () => ({ waitUntilStable: async () => {} }));

const machine = { urn: "::ops110", type: "docker:index/container:Container", id: "old" };
const guard = { urn: "::quorum-ops110", type: "drover:index:QuorumGuard", id: "quorum-ops110" };

let project: MockProject;
let isMarked: boolean;

beforeEach(async () => {
  project = await MockProject.start();
  project.writeFile({ slaves: 2 });
  project.writeState(2, [machine, guard]);
  project.startAgents(2);
  isMarked = false;
  project.exec = (command) => {
    if (!command.includes(eraseMarkerFile)) return "";
    const before = isMarked;
    isMarked = command.includes("touch");
    return before ? "removed" : "";
  };
  vi.mocked(up).mockReset().mockResolvedValue(0);
});

const replace = (...args: string[]) => runCommand(addReplace, ...args, "-e", "ci", "--yes");

const pendingWork = () => ({
  isRequested: machineToReplace("ci", { deployment: { resources: [machine] } }) !== undefined,
  isMarked,
});

/** Runs `replace` with this update, and returns what remains for the next update. */
async function leftBy(update: () => Promise<number>) {
  let duringUpdate: object | undefined;
  vi.mocked(up).mockImplementation(() => {
    duringUpdate = pendingWork();
    return update();
  });
  expect(await replace("ops110")).toMatchObject({ code: 1 });
  expect(duringUpdate).toEqual({ isRequested: true, isMarked: true });
  return pendingWork();
}

it.each([
  ["its own checks", () => Promise.reject(new Error("the disk is full"))],
  ["a policy", async () => 1],
])("withdraws the request and the erase marker when `up` is stopped by %s", async (_, update) => {
  expect(await leftBy(update)).toEqual({ isRequested: false, isMarked: false });
});

it.each<[string, StateResource, PendingOperation[]]>([
  ["was deleted", { ...guard, pendingReplacement: true }, []],
  ["was being deleted", guard, [{ type: "deleting", resource: guard }]],
])("keeps both when the machine's guard %s, even after a rejected second attempt", async (_, recorded, pending) => {
  const begin = async () => {
    project.writeState(2, [machine, recorded], pending);
    return 1;
  };
  expect(await leftBy(begin)).toEqual({ isRequested: true, isMarked: true });
  expect(await leftBy(async () => 1)).toEqual({ isRequested: true, isMarked: true });
});

const named = ["--delete-data", "slave:slave-000"];

it.each([
  ["does not permit deleting volumes that can move", 2, [], [[]], 0, "moves to another slave"],
  ["changes nothing when they cannot move", 0.5, [], [], 2, "no other slave has enough free CPUs"],
  ["deletes the volumes of a named slave", 2, named, [["slave:slave-000"]], 0, "(db#data#1) is deleted"],
])("the replacement of a slave %s", async (_, freeCpus, args, permissions, code, message) => {
  Object.assign(project.agents[0] ?? {}, { volume: "db#data#1" });
  Object.assign(project.agents[1] ?? {}, { freeCpus });
  expect(await replace("slave-000", ...args)).toMatchObject({ code, stderr: expect.stringContaining(message) });
  expect(vi.mocked(up).mock.calls.map(([, options]) => options.deleteData)).toEqual(permissions);
});
