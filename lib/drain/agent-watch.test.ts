import { expect, it, onTestFinished, vi } from "vitest";
import { useReadyTimeout } from "../ssh/timeouts";
import { AgentWatch } from "./agent-watch";

it.each([
  [300, true],
  [900, false],
])("with a ready timeout of %i s, an agent that is silent for 20 s counts as dead: %s", async (seconds, isDead) => {
  vi.useFakeTimers({ toFake: ["Date"] });
  useReadyTimeout(seconds);
  onTestFinished(() => {
    vi.useRealTimers();
    useReadyTimeout(300);
  });
  const refused = () => Promise.reject(new Error("the connection was refused"));
  const watch = new AgentWatch(refused, { agentOf: async () => undefined }, { hostname: "s", address: "192.0.2.20" });
  expect(await watch.tasks()).toBeUndefined();
  vi.setSystemTime(Date.now() + 20_000);
  expect(await watch.isDead()).toBe(isDead);
});
