import { beforeAll, expect, it } from "vitest";
import { updateLog } from "../../cli/pulumi/update";
import { npm, pulumi, succeeded } from "./support/cli";
import { docker, runningContainers } from "./support/engine";
import { stack } from "./support/environment";
import { Load } from "./support/load";
import { LocalCluster } from "./support/local";
import { fourLetterWord } from "./support/machine";
import { ensure, until } from "./support/until";
import { updated } from "./support/update";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.withDemo();
});

/** Hostnames of the machines with the leading Marathon and the leading master. */
async function leaders(): Promise<{ marathon: string; mesos: string }> {
  const { leader } = await cluster.frontDoor.marathon<{ leader: string }>("/v2/leader");
  const { leader_info } = await cluster.frontDoor.mesos<{ leader_info: { hostname: string } }>("/state");
  return {
    marathon: cluster.hostnameOf(leader.split(":")[0] ?? ""),
    mesos: cluster.hostnameOf(leader_info.hostname),
  };
}

it("losing a core machine fails at most the request in flight, and `up` recreates it", async () => {
  const before = await runningContainers(stack);
  const lost = (await leaders()).mesos;
  const tasks = (await cluster.tasks()).map(({ id }) => id).sort();
  const load = new Load(cluster.frontDoor, "demo-nginx", 600);

  await docker("rm", "-f", `drover-${stack}-${lost}`);
  await until(`leaders on machines other than ${lost}`, 120, async () => {
    const now = await leaders();
    ensure(now.marathon !== lost && now.mesos !== lost, now);
    return now;
  });

  const { output, changes } = await updated(`${lost} again`, npm("up"), updateLog(stack));
  expect(output).toContain(`${stack}: recreating missing resources: ${lost}\n`);
  expect(changes.filter((change) => !change.startsWith("updated "))).toEqual([`created Container ${lost}`]);
  const now = await runningContainers(stack);
  expect(Object.keys(now)).toEqual(Object.keys(before));
  for (const [name, seen] of Object.entries(now)) {
    if (name === lost) expect(seen.id).not.toBe(before[name]?.id);
    else expect(seen, name).toEqual(before[name]);
  }
  const { address } = cluster.machine(lost);
  await until(`ZooKeeper on ${lost} to be a member again`, 60, async () => {
    const answer = await fourLetterWord(address, "srvr");
    ensure(/^Mode: (follower|leader)/m.test(answer), answer);
    return true;
  });

  await load.stop();
  console.log(
    `demo-nginx: ${load.requests} requests, ${load.failures.length} failed, slowest ${load.slowestMs} ms`,
    load.failures,
  );
  // Only a request in flight on the killed machine may fail.
  expect(load.failures.slice(1)).toEqual([]);
  expect((await cluster.tasks()).map(({ id }) => id).sort()).toEqual(tasks);
});

it("a further update changes nothing", async () => {
  const { output } = await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack]));
  expect(output).toMatch(/Resources:\s+\d+ unchanged\s/);
});
