import { expect, it } from "vitest";
import { configurationFindings, slavesBehind } from "./configurations";

const named = ["slave-000", "slave-001"];

it.each([
  ["nothing is published", "slave-000 slave-000 5 10", []],
  ["a slave has never reported", "slave-001.7.tar", ["slave-001"]],
  ["a slave has an older one", "slave-001.7.tar\nslave-001 slave-001 5 900", ["slave-001"]],
  ["it has told one core machine", "slave-001.7.tar\nslave-001 slave-001 5 90\nslave-001 slave-001 7 900", []],
  ["one core machine has a newer one", "slave-001.7.tar\nslave-001.9.tar\nslave-001 slave-001 7 1", ["slave-001"]],
  ["a server has its own host name", "slave-001.7.tar\nrack4 slave-001 7 1", []],
  ["a removed slave left a file", "slave-002.7.tar", []],
  ["a scale set's member has an older one", "pool_a.7.tar\na-000001 pool_a 5 20\na-000002 pool_a 7 20", ["a-000001"]],
  ["a member was deleted", "pool_a.7.tar\na-000001 pool_a 5 600", []],
])("finds the slaves that are behind when %s", (_case, printed, behind) => {
  expect(slavesBehind(printed, named)).toEqual(behind);
});

it("warns about them, and says nothing without them", () => {
  expect(configurationFindings("prod", [])).toEqual([]);
  expect(configurationFindings("prod", ["slave-001"])).toMatchObject([
    { ok: true, isWarning: true, text: expect.stringMatching(/^behind on slave-001\..*drover up prod/) },
  ]);
});
