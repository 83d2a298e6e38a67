import { ZookeeperError } from "@drover/lib/zookeeper/errors";
import { expect, it, vi } from "vitest";
import { serve } from "../test/served-chronos";
import { never, SimulatedChronos } from "../test/simulated-chronos";

it.each([
  ["CONNECTION_LOSS", /may or may not have been applied.*CONNECTION_LOSS/],
  ["SESSION_EXPIRED", /may or may not have been applied.*SESSION_EXPIRED/],
  ["BAD_VERSION", /no longer the leader/],
] as const)("returns 503 with the cause when a write fails with %s", async (code, message) => {
  const chronos = await SimulatedChronos.start();
  const { url } = await serve(chronos);
  vi.spyOn(chronos.zookeeper, "multi").mockRejectedValue(new ZookeeperError(code, "/chronos", "multi", code));

  const response = await fetch(`${url}/v1/scheduler/iso8601`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name: "job", command: "true", schedule: never }),
  });

  expect([response.status, (await response.json()).message]).toEqual([503, expect.stringMatching(message)]);
});
