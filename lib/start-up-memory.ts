import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** By then a service has connected to its peers and loaded its state. */
const startUpMs = 15_000;

/** Compacting a larger heap would pause the service for too long, and gain little. */
const maxHeapBytes = 32 * 1024 * 1024;

/** A start that took more CPU time shows a slow machine, where the pause could outlast a ZooKeeper session. */
const maxCpuMicroseconds = 2_000_000;

/**
 * V8 keeps the pages and the bytecode that a service needed only to start. This returns them to the system, once.
 */
export function releaseStartUpMemory(): void {
  setTimeout(() => {
    if (getHeapStatistics().used_heap_size > maxHeapBytes || process.cpuUsage().user > maxCpuMicroseconds) return;
    setFlagsFromString("--expose-gc");
    runInNewContext('gc({ type: "major", flavor: "last-resort" })');
  }, startUpMs).unref();
}
