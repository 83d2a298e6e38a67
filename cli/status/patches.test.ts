import { expect, it } from "vitest";
import { parsePatchState, patchFindings } from "./patches";

const now = new Date("2027-03-01T12:00:00Z");
const machine = (hostname: string, printed?: string) => ({
  hostname,
  patches: printed === undefined ? undefined : parsePatchState(printed),
});
const finding = (...machines: ReturnType<typeof machine>[]) => patchFindings("prod", machines, now)[0];

it("shows the age of the oldest running image, and ignores images without a level", () => {
  expect(finding(machine("a", "2027-02-28T00:00:00Z\n\n"), machine("b", "2027-02-20\n"))).toEqual({
    what: "patch level",
    ok: true,
    text: "2027-02-20, 9 days old",
  });
});

it.each([
  ["2027-01-01\n", "2027-01-01, 59 days old"],
  ["\n", "unknown"],
  ["2027-02-28\nreboot pending\n", "2027-02-28, 1 day old; reboot pending on a"],
])("warns about %j without failing", (printed, text) => {
  expect(finding(machine("a", printed))).toMatchObject({
    ok: true,
    isWarning: true,
    text: `${text}. Run \`drover patch prod\``,
  });
});

it("counts machines that did not respond, and reports nothing if none did", () => {
  expect(finding(machine("a", "2027-03-01\n"), machine("b"))?.text).toContain("1 of 2 machines not checked");
  expect(finding(machine("b"))).toBeUndefined();
});
