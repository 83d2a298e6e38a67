import { expect, it } from "vitest";
import { parseProbe } from "./shared-volume";

it("parses size, usage and replicas from the GlusterFS client's output", () => {
  const text = "4096 5242880 4980736\nconnected = 1\nconnected = 1\nconnected = 0\n";
  expect(parseProbe(text)).toEqual({ sizeGb: 20, usedGb: 1, copies: 3, reached: 2 });
});

it("output without sizes is not reported as an empty volume", () => {
  expect(parseProbe("connected = 1\n")).toBeUndefined();
});
