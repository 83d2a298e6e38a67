import type { TunnelResponse } from "@drover/lib/http/tunnel";
import { tunnelRequest } from "@drover/lib/http/tunnel";
import { chronosPort } from "@drover/lib/ports";
import { ClusterLink } from "../ready/link";
import type { SshTarget } from "../ssh/connection";
import { withMarathon } from "./marathon";

/** Where Chronos runs: `drover:chronos.placement`. */
export type ChronosPlacement = "core" | "marathon";

const limitMs = 10_000;

export type AskChronos = (method: string, path: string, body?: object) => Promise<TunnelResponse>;

/** `address` and port of each instance. */
async function instances(core: readonly SshTarget[], placement: ChronosPlacement): Promise<[string, number][]> {
  if (placement === "core") return core.map(({ address }) => [address, chronosPort]);
  const tasks = await withMarathon(core, ({ marathon }) => marathon.tasks("/chronos"));
  return tasks.map(({ host, ports }) => [host, ports[0] ?? chronosPort]);
}

/** Works with Chronos through a tunnel; each instance passes on to the leader, so the first that answers will do. */
export async function withChronos<T>(
  core: readonly SshTarget[],
  placement: ChronosPlacement,
  work: (ask: AskChronos) => Promise<T>,
): Promise<T> {
  const places = await instances(core, placement);
  const link = new ClusterLink(core);
  try {
    return await work(async (method, path, body) => {
      const question = { method, path, limitMs, ...(body && { body: JSON.stringify(body) }) };
      let problem = new Error("there is no instance of Chronos");
      for (const [address, instancePort] of places) {
        try {
          return await tunnelRequest(link.dial, address, instancePort, question);
        } catch (error) {
          problem = error as Error;
        }
      }
      throw problem;
    });
  } finally {
    link.close();
  }
}
