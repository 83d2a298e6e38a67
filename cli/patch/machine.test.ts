import { expect, it, vi } from "vitest";
import { type Maintenance, patchMachine, unfinishedFirst } from "./machine";

// Skips the pauses between health checks.
vi.mock("node:timers/promises", () => ({ setTimeout: async () => {} }));

const stepOf: [RegExp, string][] = [
  [/^install/, "mark"],
  [/--unit=drover-upgrade/, "upgrade"],
  [/is-enabled/, "check units"],
  [/systemctl reboot/, "reboot"],
  [/^rm/, "unmark"],
];

/** The steps taken on a machine whose inspection prints `state`. The last is "failed" if the step `failing` threw. */
async function stepsFor(state: string, { isInService = true, failing = "", upgraded = "" } = {}): Promise<string[]> {
  const steps: string[] = [];
  const take = async (step?: string) => {
    if (step && step !== steps.at(-1)) steps.push(step);
    if (step === failing) throw new Error(step);
  };
  const run = async (script: string) => {
    await take(stepOf.find(([pattern]) => pattern.test(script))?.[1]);
    return steps.includes("upgrade") || steps.includes("check units") ? upgraded : state;
  };
  const maintenance: Maintenance = {
    isInService: async () => isInService,
    beforeUpgrade: () => take("check others"),
    takeOut: () => take("take out"),
    putBack: () => take("put back"),
  };
  await patchMachine(run, maintenance, 1, () => {}).catch(() => steps.push("failed"));
  return steps;
}

it.each([
  ["", []],
  ["Inst runc\n", ["mark", "take out", "upgrade", "reboot", "put back", "unmark"]],
  ["Inst curl [1] (2)\n", ["check others", "upgrade", "check units", "put back", "unmark"]],
  ["unchecked\n", ["check units", "put back", "unmark"]],
  ["reboot pending\n", ["mark", "take out", "reboot", "put back", "unmark"]],
])("a machine that reports %j goes through %j", async (state, steps) => {
  expect(await stepsFor(state)).toEqual(steps);
});

it("leaves a slave drained if an operator drained it", async () => {
  expect(await stepsFor("Inst runc\n", { isInService: false })).toEqual(["take out", "upgrade", "reboot"]);
});

it("returns a slave that an interrupted run left drained", async () => {
  expect(await stepsFor("unfinished\n", { isInService: false })).toEqual(["put back", "unmark"]);
});

it("resumes with the machine that an interrupted run left out of service", async () => {
  const shellOf = (name: string) => async () => (name === "c" ? "found" : Promise.reject(new Error("no such file")));
  expect(await unfinishedFirst(["a", "b", "c"], shellOf)).toEqual(["c", "a", "b"]);
});

it("changes nothing on a machine that the cluster cannot do without", async () => {
  expect(await stepsFor("Inst runc\n", { failing: "take out" })).toEqual(["mark", "take out", "failed"]);
});

it("does not reboot after a failed upgrade", async () => {
  expect(await stepsFor("Inst runc\n", { failing: "upgrade" })).toEqual(["mark", "take out", "upgrade", "failed"]);
});

it.each([
  ["linux-image-6.12.57+deb13-cloud-amd64", true],
  ["docker.io", true],
  ["containerd", true],
  ["glusterfs-client", true],
  ["libgfrpc0:amd64", true],
  ["docker-cli", false],
  ["linux-libc-dev", false],
  ["libgfortran5", false],
  ["keepalived", false],
  ["openssh-server", false],
])("an upgrade of %s reboots the machine: %s", async (name, reboots) => {
  expect((await stepsFor(`Inst curl [1] (2)\nInst ${name} [1] (2)\n`)).includes("reboot")).toBe(reboots);
});

it("drains and reboots a machine whose upgrade sets Debian's reboot flag", async () => {
  const steps = await stepsFor("Inst dbus\n", { upgraded: "reboot pending\n" });
  expect(steps).toEqual(["check others", "upgrade", "mark", "take out", "reboot", "check units", "put back", "unmark"]);
});

it("does not return a drained slave to service after an upgrade without a reboot", async () => {
  expect(await stepsFor("Inst curl\n", { isInService: false })).not.toContain("put back");
});

it("upgrades nothing while the other machines are unhealthy", async () => {
  expect(await stepsFor("Inst curl\n", { failing: "check others" })).toEqual(["check others", "failed"]);
});
