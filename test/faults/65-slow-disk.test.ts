import { expect, it } from "vitest";
import { underFault } from "./support/under-fault";

/** Delays every fsync of ZooKeeper and the Mesos master by two seconds, and prints how many were delayed. */
const delaySyncs = `timeout 60 strace -f -o /tmp/calls -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_enter=2s \
  -p "$(pgrep -d, -x 'java|mesos-master')" 2>/dev/null; grep -c DELAYED /tmp/calls`;

it("the disk of ZooKeeper's leader takes two seconds for each sync, for a minute", () =>
  underFault({
    async inject(cluster) {
      expect(Number(await cluster.withTools(await cluster.zooKeeperLeader(), delaySyncs))).toBeGreaterThan(5);
    },
  }));
