import { setTimeout as pause } from "node:timers/promises";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it, onTestFinished } from "vitest";
import { proxyMemoryMb } from "../../templates/haproxy/settings";
import { MAX_OLD_WORKERS } from "./haproxy/old-workers";
import { type Connection, LongConnections } from "./test/long-connections";
import { SmallSlave } from "./test/small-slave";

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
