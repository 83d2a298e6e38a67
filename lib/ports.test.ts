import { expect, it } from "vitest";
import * as ports from "./ports";

it("no two services share a port", () => {
  const numbers = Object.values(ports).filter((value) => typeof value === "number");
  expect(numbers.filter((port, index) => numbers.indexOf(port) !== index)).toEqual([]);
});
