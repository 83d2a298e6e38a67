import { expect, it } from "vitest";
import { axisTop, formatValue, linePath } from "./chart-scale";

it.each([
  [0, "cores", "0.01 CPUs"],
  [3, "cores", "4 CPUs"],
  [0, "count", "2"],
  [10, "count", "20"],
  [700 * 2 ** 20, "bytes", "768 MB"],
  [2 ** 30, "bytes", "1.5 GB"],
  [3, "percent", "100%"],
] as const)("the axis for a peak of %d %s ends at %s", (peak, unit, label) => {
  expect(formatValue(axisTop(peak, unit), unit)).toBe(label);
});

it("a line breaks where data is missing, and a single value is a dot", () => {
  expect(linePath([0, 5, null, 10, null], 10)).toBe("M0,100h0L1,50M3,0h0");
});
