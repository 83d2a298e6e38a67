import { expect, it } from "vitest";
import { profileOf } from "./update-profile";

it("groups Pulumi's steps by type and operation, in the order of their start", () => {
  const log: [number, string][] = [
    [1, "Updating (upgrade):"],
    [2, " ~  drover:index:MachineReady ops100 updating (0s) [diff: ~images]"],
    [3, " ~  drover:index:MachineReady ops100 updating (1s) copying a, b"],
    [6, " ~  drover:index:MachineReady ops100 updated (4s) [diff: ~images]"],
    [8, " -- docker:index:Container zk deleted original (0.5s) "],
    [9, " ++ docker:index:Container zk created replacement (1s) [diff: ~image]"],
    [10, " ~  drover:index:MachineReady slave-000 updated (7s) "],
    [11, "    pulumi:pulumi:Stack drover-upgrade running (10s)"],
  ];
  expect(profileOf(log.map(([seconds, text]) => ({ seconds, text }))).slice(1)).toEqual([
    ["MachineReady updated", "2", "2 s", "10 s", "11 s", "slave-000, 7 s"],
    ["Container deleted original", "1", "8 s", "8 s", "1 s", "zk, 1 s"],
    ["Container created replacement", "1", "8 s", "9 s", "1 s", "zk, 1 s"],
  ]);
});
