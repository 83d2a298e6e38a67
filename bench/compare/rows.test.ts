import { expect, it } from "vitest";
import { comparison, selectRows } from "./rows";

it("selects rows by name and by group, in the order of the table", () => {
  expect(selectRows()).toHaveLength(15);
  expect(selectRows("unit,up")).toEqual(["up", "unit"]);
  expect(selectRows().filter((row) => !selectRows("cluster").includes(row))).toEqual(["images", "test", "unit"]);
  expect(() => selectRows("up,dwon")).toThrow('unknown row "dwon": --rows takes up, up-unchanged');
  expect(() => selectRows("")).toThrow('unknown row ""');
});

it("compares medians with the targets, and gives no verdict on a row that lacks a round", () => {
  const sides = [
    { name: "old", figures: { up: [52, 48], status: [1.2, 1.2], memory: [1700, 1700] } },
    { name: "new", figures: { up: [29, 31], status: [0.9, 0.9], memory: [900] } },
  ] satisfies Parameters<typeof comparison>[1];
  expect(comparison(["up", "status", "memory"], sides, 2).table).toBe(
    [
      "|                            | old     | new    | ratio | target | verdict      |",
      "| -------------------------- | ------- | ------ | ----- | ------ | ------------ |",
      "| `up` with built images     | 50.0 s  | 30.0 s | 0.60  | 0.65   | met          |",
      "| `status`                   | 1.20 s  | 0.90 s | 0.75  | 0.5    | MISSED       |",
      "| Memory of the idle cluster | 1700 MB |        |       | 0.75   | NOT MEASURED |",
      "",
    ].join("\n"),
  );
  const isMet = (["up", "status", "memory"] as const).map((row) => comparison([row], sides, 2).isMet);
  expect(isMet).toEqual([true, false, false]);
});
