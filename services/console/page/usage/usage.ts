import type { SlaveUsage } from "@drover/lib/mesos/usage";
import { useEffect, useState } from "preact/hooks";
import { call } from "../api";

const pauseMs = 4_000;

/** The most that the server measures in one request. */
const batchSize = 10;

type Listener = (usage: SlaveUsage | undefined) => void;

/** Measures the slaves that something on the page refers to, and no others. */
class UsageWatch {
  private readonly listeners = new Map<Listener, string>();
  private readonly known = new Map<string, SlaveUsage | undefined>();
  private isRunning = false;
  private wake = () => {};

  listen(agentId: string, listener: Listener): () => void {
    this.listeners.set(listener, agentId);
    listener(this.known.get(agentId));
    if (!this.isRunning) void this.run();
    else if (!this.known.has(agentId)) this.wake();
    return () => this.listeners.delete(listener);
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.listeners.size > 0) {
      // Lets the other rows of a table subscribe.
      await sleep(50);
      const woken = new Promise<void>((resolve) => {
        this.wake = resolve;
      });
      const ids = document.hidden ? [] : [...new Set(this.listeners.values())];
      for (const id of this.known.keys()) if (!ids.includes(id)) this.known.delete(id);
      for (let start = 0; start < ids.length; start += batchSize) await this.read(ids.slice(start, start + batchSize));
      await Promise.race([sleep(pauseMs), woken]);
    }
    this.known.clear();
    this.isRunning = false;
  }

  private async read(ids: readonly string[]): Promise<void> {
    const query = new URLSearchParams(ids.map((id) => ["slave", id]));
    // After an error, no figure is better than an old one.
    const usages = await call<SlaveUsage[]>("GET", `usage?${query}`).catch(() => []);
    for (const id of ids)
      this.known.set(
        id,
        usages.find((usage) => usage.id === id),
      );
    for (const [listener, id] of this.listeners) if (ids.includes(id)) listener(this.known.get(id));
  }
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

const watch = new UsageWatch();

/** What a slave's tasks use. Undefined until it has been measured. */
export function useUsage(agentId: string): SlaveUsage | undefined {
  const [usage, setUsage] = useState<SlaveUsage>();
  useEffect(() => watch.listen(agentId, setUsage), [agentId]);
  return usage;
}
