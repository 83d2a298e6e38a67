import { join } from "node:path";
import { expect, it } from "vitest";
import { root } from "../host/paths";
import { counts, resultOf } from "./results";

const test = (fullName, status, ...failureMessages) => ({ fullName, status, failureMessages });
const file = (name, status, assertionResults, message = "") => ({
  name: join(root, name),
  status,
  message,
  assertionResults,
});

it("counts the tests that did not run, and names failed tests and failed hooks", () => {
  const result = resultOf({
    testResults: [
      file("a.test.ts", "failed", [test("adds", "passed"), test("divides", "failed", "Error: by zero\n  at a.ts")]),
      file("b.test.ts", "failed", [test("reads", "skipped"), test("writes", "pending")], "no cluster"),
    ],
  });
  expect(result.failures).toEqual(["a.test.ts: divides: Error: by zero", "b.test.ts: no cluster"]);
  expect(counts([result])).toBe("1 passed, 2 failed, 2 skipped");
});

it("adds up the phases, and omits a skipped count of zero", () => {
  const result = resultOf({ testResults: [file("a.test.ts", "passed", [test("adds", "passed")])] });
  expect(counts([result, result])).toBe("2 passed, 0 failed");
});
