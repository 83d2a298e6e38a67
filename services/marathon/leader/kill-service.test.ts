import { createLogger } from "@drover/lib/log";
import { expect, it } from "vitest";
import { KillService } from "./kill-service";

it("kills are retried after the timeout, and sooner after a master failover", () => {
  const sent: string[] = [];
  const kill = async (taskId: string) => void sent.push(taskId);
  const killer = new KillService(kill, { chunkSize: 1, retryMs: 30_000 }, createLogger("marathon", "silent"));
  killer.add({ taskId: "a", agentId: "s1" });
  killer.add({ taskId: "b", agentId: "s1" });
  const now = Date.now();
  killer.resend(now);
  expect(sent).toEqual(["a", "a"]);
  killer.send(now + 2_999);
  expect(sent).toHaveLength(2);
  killer.send(now + 3_000);
  killer.send(now + 32_000);
  expect(sent).toEqual(["a", "a", "a"]);
  killer.remove("a");
  expect(sent.at(-1)).toBe("b");
});

it("a delayed kill does not count towards the chunk size until it is sent", () => {
  const sent: string[] = [];
  const kill = async (taskId: string) => void sent.push(taskId);
  const killer = new KillService(kill, { chunkSize: 1, retryMs: 30_000 }, createLogger("marathon", "silent"));
  killer.add({ taskId: "a", agentId: "s1" }, 60_000);
  killer.add({ taskId: "b", agentId: "s1" });
  expect(sent).toEqual(["b"]);
  killer.remove("b");
  killer.send(Date.now() + 60_000);
  expect(sent).toEqual(["b", "a"]);
});
