import { expect, it } from "vitest";
import { type Maintenance, patchMachine, unfinishedFirst } from "./machine";

const stepOf: [RegExp, string][] = [
  [/^install/, "mark"],
  [/drover-upgrade/, "upgrade"],
  [/systemctl reboot/, "reboot"],
  [/^rm/, "unmark"],
];

/** The steps taken on a machine whose inspection prints `state`. The last is "failed" if the step `failing` threw. */
async function stepsFor(state: string, { isInService = true, failing = "" } = {}): Promise<string[]> {
  const steps: string[] = [];
  const take = async (step?: string) => {
    if (step) steps.push(step);
    if (step === failing) throw new Error(step);
  };
  const run = async (script: string) => {
    await take(stepOf.find(([pattern]) => pattern.test(script))?.[1]);
    return state;
  };
  const maintenance: Maintenance = {
    isInService: async () => isInService,
    takeOut: () => take("take out"),
    putBack: () => take("put back"),
  };
  await patchMachine(run, maintenance, 1, () => {}).catch(() => steps.push("failed"));
  return steps;
}

it.each([
  ["", []],
  ["Inst runc\n", ["mark", "take out", "upgrade", "reboot", "put back", "unmark"]],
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
