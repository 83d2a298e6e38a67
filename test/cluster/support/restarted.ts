import { expect } from "vitest";
import { type ContainerStart, runningContainers } from "./engine";
import { stack } from "./environment";
import type { LocalCluster } from "./local";
import { onMachine } from "./machine";
import { ensure, until } from "./until";

/** Ids of the active agents, by their slaves' addresses. */
export async function agentIds(cluster: LocalCluster): Promise<Record<string, string>> {
  const { slaves } = await cluster.frontDoor.mesos<{ slaves: { id: string; hostname: string; active: boolean }[] }>(
    "/slaves",
  );
  return Object.fromEntries(slaves.filter(({ active }) => active).map(({ id, hostname }) => [hostname, id]));
}

/** Checks that the machine restarted in the same container, with the same address. */
export async function expectRestarted(
  cluster: LocalCluster,
  before: Record<string, ContainerStart>,
  hostname: string,
  timeoutSeconds: number,
): Promise<void> {
  const now = (await runningContainers(stack))[hostname];
  expect(now?.id).toBe(before[hostname]?.id);
  expect(now?.startedAt).not.toBe(before[hostname]?.startedAt);
  const { address } = cluster.machine(hostname);
  await until(`${hostname} to have its address`, timeoutSeconds, async () => {
    const addresses = await onMachine(stack, cluster.outputs, hostname, "hostname -I");
    ensure(addresses.split(" ").includes(address), addresses);
    return true;
  });
}
