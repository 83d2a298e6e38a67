import { type CommandResult, pulumi, succeeded } from "./cli";
import { stack } from "./environment";
import type { LocalCluster } from "./local";

/** Sets the number of slaves for the next update. */
export function setSlaves(count: number): Promise<CommandResult> {
  return succeeded(pulumi(["config", "set", "slaves", "-s", stack, "--", String(count)]));
}

/** Addresses of the active agents. */
export async function registeredSlaves({ frontDoor: endpoint }: LocalCluster): Promise<string[]> {
  const { slaves } = await endpoint.mesos<{ slaves: { hostname: string; active: boolean }[] }>("/slaves");
  return slaves
    .filter(({ active }) => active)
    .map(({ hostname }) => hostname)
    .sort();
}
