import { expect, it } from "vitest";
import { missesTarget, renderTable } from "./table";

it("shows ratios, and which targets are met", () => {
  const rows = [
    { what: "ready", unit: "s", drover: 60, plain: 40, limit: 75 },
    { what: "second up", unit: "s", drover: 6.1, limit: 6 },
    { what: "memory", unit: "MB", drover: 900 },
  ] as const;
  expect(rows.map(missesTarget)).toEqual([false, true, false]);
  expect(renderTable(rows)).toBe(
    [
      "|           | drover | plain script | ratio | target        |",
      "| --------- | ------ | ------------ | ----- | ------------- |",
      "| ready     | 60.0 s | 40.0 s       | 1.50  | met, 75.0 s   |",
      "| second up | 6.1 s  |              |       | MISSED, 6.0 s |",
      "| memory    | 900 MB |              |       |               |",
      "",
    ].join("\n"),
  );
});
