import { expect, it, onTestFinished, vi } from "vitest";
import { slaveMetrics } from "./slave-metrics";

vi.mock("node:timers/promises", () => ({
  setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
}));

it("serves a measurement that outlasted its scrape to the next ones, until it is too old", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const durationsMs = [20_000, 1_000_000];
  const sources = {
    attachedCount: () => 0,
    sharedVolume: async () => undefined,
    containers: () => new Promise<[]>((resolve) => setTimeout(resolve, durationsMs.shift(), [])),
    processes: async () => [],
  };
  const collect = slaveMetrics(sources, 28_000);
  const scrapes: unknown[] = [];
  for (let count = 0; count < 6; count++) {
    const [metrics] = await Promise.all([collect(), vi.advanceTimersByTimeAsync(15_000)]);
    scrapes.push(metrics.find(({ name }) => name === "drover_task_usage_up")?.value);
  }
  expect(scrapes).toEqual([false, false, true, true, true, false]);
});
