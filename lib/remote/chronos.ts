import { type TunnelResponse, tunnelRequest } from "../http/tunnel";
import { chronosPort } from "../ports";
import type { SshTarget } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";
import { ClusterLink } from "./link";
import { withMarathon } from "./marathon";

/** Where Chronos runs: `drover:chronos.placement`. */
export type ChronosPlacement = "core" | "marathon";

const timeoutMs = 10_000;

export type AskChronos = (method: string, path: string, body?: object) => Promise<TunnelResponse>;

/** The address and port of each instance. */
async function instances(core: readonly SshTarget[], placement: ChronosPlacement): Promise<[string, number][]> {
  if (placement === "core") return core.map(({ address }) => [address, chronosPort]);
  const tasks = await withMarathon(core, ({ marathon }) => marathon.tasks("/chronos"));
  return tasks.map(({ host, ports }) => [host, ports[0] ?? chronosPort]);
}

/** Connects to Chronos through an SSH tunnel. Every instance proxies to the leader, so the first that answers is used. */
export async function withChronos<T>(
  core: readonly SshTarget[],
  placement: ChronosPlacement,
  work: (ask: AskChronos) => Promise<T>,
): Promise<T> {
  const addresses = await instances(core, placement);
  const link = new ClusterLink(core);
  try {
    return await work(async (method, path, body) => {
      const request = {
        method,
        path,
        timeoutMs: machineTimeout(timeoutMs),
        ...(body && { body: JSON.stringify(body) }),
      };
      let lastError = new Error("no Chronos instance is running");
      for (const [address, instancePort] of addresses) {
        try {
          return await tunnelRequest(link.dial, address, instancePort, request);
        } catch (error) {
          lastError = error as Error;
        }
      }
      throw lastError;
    });
  } finally {
    link.close();
  }
}
