import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it, onTestFinished } from "vitest";
import { proxyMemoryMb } from "../../templates/haproxy/settings";
import { MAX_OLD_WORKERS } from "./haproxy/old-workers";
import { type Connection, LongConnections } from "./test/long-connections";
import { testApp } from "./test/marathon";
import { SmallSlave, servicePort } from "./test/small-slave";

const MB = 1024 ** 2;
const minuteMs = 60_000;
/** 100 additions and 100 removals. */
const changes = 200;

async function start(...options: Parameters<SmallSlave["start"]>): Promise<[SmallSlave, LongConnections]> {
  const slave = new SmallSlave();
  onTestFinished(() => slave.stop(), 2 * minuteMs);
  await slave.start(...options);
  return [slave, await LongConnections.deploy(slave)];
}

/** The most memory that HAProxy's container has used, by cgroup v2 or v1. */
async function peakMb({ proxy }: SmallSlave): Promise<number> {
  const read = "cd /sys/fs/cgroup; cat memory.peak 2>/dev/null || cat memory/memory.max_usage_in_bytes";
  return Math.round(Number(await docker("exec", proxy, "sh", "-c", read)) / MB);
}

const echoAll = (connections: Connection[]) => Promise.all(connections.map((connection) => connection.echo()));

it(
  "keeps TCP connections and WebSockets through 100 additions and removals of other apps, and for 15 minutes after",
  async () => {
    const [slave, onSlave] = await start();
    const [core, onCore] = await start({ role: "front" });
    const balancer = await core.startLoadBalancer();
    const connections = [
      await onSlave.openTcp(),
      await onSlave.openWebSocket(),
      await onCore.openTcp(balancer.service),
      await onCore.openWebSocket(`wss://127.0.0.1:${balancer.https}`),
    ];
    for (let n = 0; n < changes; n++) {
      await Promise.all([onSlave.changeOtherApp(), onCore.changeOtherApp()]);
      await echoAll(connections);
    }
    // The elapsed time is what this test checks.
    for (const endMs = Date.now() + 15 * minuteMs; Date.now() < endMs; await pause(1000)) await echoAll(connections);
    for (const machine of [slave, core]) expect(await machine.metric("old_workers")).toBe(1);
    console.log(`peak memory of HAProxy: ${await peakMb(slave)} MB on the slave, ${await peakMb(core)} MB on the core`);
  },
  45 * minuteMs,
);

it(
  "closes an idle connection to a task that has vanished, and keeps one to a task that runs",
  async () => {
    const [slave, apps] = await start();
    const toRunning = await apps.openTcp();
    const task = await slave.startQuickTask("lost");
    slave.marathons[0].change([testApp("/lost", servicePort, [task], { labels: { HAPROXY_0_MODE: "tcp" } })]);
    await waitFor(
      "the task's route",
      async () => (await slave.get("lost", { port: slave.ports.service })).body === "lost",
      minuteMs,
    );
    const toLost = connect(slave.ports.service, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void toLost.destroy());
    toLost.write("GET / HTTP/1.1\r\nHost: lost\r\n\r\n");
    expect(String(await once(toLost, "data"))).toContain("200 OK");

    await slave.disconnect(task);

    await waitFor("the proxy to close the connection", () => toLost.destroyed, 3 * minuteMs);
    await toRunning.echo();
  },
  10 * minuteMs,
);

it.each([proxyMemoryMb, 4096])(
  "stays within %d MB, and keeps the oldest connection, when every old worker has a busy connection",
  async (memoryMb) => {
    const [slave, apps] = await start({ memoryMb });
    const first = await apps.openTcp();
    const others: Connection[] = [];
    for (let n = 0; n < changes; n++) {
      await apps.changeOtherApp();
      others.push(await apps.openTcp());
      await first.echo();
      await Promise.allSettled(others.map((connection) => connection.echo()));
    }
    const [count, bytes] = [await slave.metric("old_workers"), await slave.metric("old_workers_memory_bytes")];
    const peak = await peakMb(slave);
    console.log(`${count} old workers use ${Math.round(bytes / MB)} MB; peak memory of HAProxy: ${peak} MB`);
    expect(count).toBeLessThanOrEqual(MAX_OLD_WORKERS);
    expect(peak).toBeLessThan(memoryMb * 0.75);
    // The first connection has one old worker, and the current worker has one of the others.
    await waitFor(
      "one open connection for each worker",
      () => others.filter(({ isOpen }) => isOpen()).length === count,
    );
  },
  30 * minuteMs,
);
