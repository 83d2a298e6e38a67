import { expect, it } from "vitest";
import { docker, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { fourLetterWord } from "./support/machine";
import { agentIds, expectRestarted } from "./support/restarted";
import { ensure, until } from "./support/until";

/** Timeout for the whole cluster to recover. */
const timeoutSeconds = 240;

it("the cluster recovers after all machines restart at once", async () => {
  const cluster = await LocalCluster.withDemo();
  const known = await until("all agents", timeoutSeconds, async () => {
    const ids = await agentIds(cluster);
    return Object.keys(ids).length === 2 ? ids : undefined;
  });
  const before = await runningContainers(stack);
  const names = Object.keys(before).map((name) => `drover-${stack}-${name}`);
  await docker("kill", ...names);
  await docker("start", ...names);
  for (const { hostname } of cluster.outputs.machines) await expectRestarted(cluster, before, hostname, timeoutSeconds);
  await until("ZooKeeper's members to agree again", timeoutSeconds, async () => {
    for (const { address } of cluster.core()) {
      const answer = await fourLetterWord(address, "srvr");
      ensure(/^Mode: (follower|leader)/m.test(answer), answer);
    }
    return true;
  });
  await until("the slaves to be registered under their old ids", timeoutSeconds, async () => {
    const now = await agentIds(cluster);
    ensure(
      Object.entries(known).every(([address, id]) => now[address] === id),
      now,
    );
    return true;
  });
  await cluster.healthyTasks(2, timeoutSeconds);
  await until("the app behind the load balancer", timeoutSeconds, async () => {
    const { status } = await cluster.frontDoor.request("demo-nginx", "/");
    ensure(status === 200, `status ${status}`);
    return true;
  });
  expect(Object.keys(await runningContainers(stack)).sort()).toEqual(Object.keys(before).sort());
});
