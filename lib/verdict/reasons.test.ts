import { expect, it } from "vitest";
import { causeOfExit, exitMessage, shortMessage } from "./reasons";

it("a long message with line breaks becomes one line that keeps its end", () => {
  const text = shortMessage(`pull failed:\n${"x".repeat(300)}\nmanifest unknown`);
  expect(text).toMatch(/^pull failed: x+ … x+ manifest unknown$/);
  expect(text).toHaveLength(200);
});

it.each([
  ["MEMORY", "", "out of memory (memory limit: 32 MB)", "out-of-memory"],
  ["MEMORY", "Memory limit exceeded: Requested: 32MB", "Memory limit exceeded: Requested: 32MB", "out-of-memory"],
  ["DISK", "Killed", "Killed: out of disk space (disk limit: 10 MB)", "disk-limit"],
  ["DISK", "Disk usage (21 MB) exceeds quota (10 MB)", "Disk usage (21 MB) exceeds quota (10 MB)", "disk-limit"],
])("a kill for the %s limit with the message %j names its cause once", (limit, message, expected, cause) => {
  const text = exitMessage({ message, reason: `REASON_CONTAINER_LIMITATION_${limit}` }, { mem: 32, disk: 10 });
  expect([text, causeOfExit(text)]).toEqual([expected, cause]);
});
