import { it } from "vitest";
import { fourLetterWord } from "../cluster/support/machine";
import { ensure, until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

const log = "/disk/ssd/data/zookeeper/log";
const timeoutSeconds = 120;

it("the disk of ZooKeeper's log is full: that server leaves the quorum, and rejoins once space is freed", () =>
  underFault({
    async inject(cluster) {
      const hostname = await cluster.zooKeeperLeader();
      const isServing = async () =>
        /^Mode:/m.test(await fourLetterWord(cluster.address(hostname), "srvr").catch(() => ""));
      // Move the log to a small file system of its own.
      await cluster.on(
        hostname,
        `docker stop zookeeper
mkdir -p /run/small && mount -t tmpfs -o size=200m small /run/small
cp -a --sparse=always ${log}/. /run/small/ && mount --bind /run/small ${log} && umount /run/small
docker start zookeeper
dd if=/dev/zero of=${log}/filler bs=1M 2>/dev/null || true`,
      );
      await until(`ZooKeeper on ${hostname} to leave`, timeoutSeconds, async () => !(await isServing()) || undefined);
      await until("`status` to report the full disk", 60, async () => {
        const problems = await cluster.problems();
        ensure(problems.includes(`${log} on ${hostname} is full`), problems);
        return true;
      });
      await cluster.on(hostname, `rm ${log}/filler`);
      await until(`ZooKeeper on ${hostname} to serve`, timeoutSeconds, async () => (await isServing()) || undefined);
      await cluster.on(
        hostname,
        `docker stop zookeeper
mount --bind ${log} /run/small && umount ${log} && rm -rf ${log}/* && cp -a --sparse=always /run/small/. ${log}/ && umount /run/small
docker start zookeeper`,
      );
    },
  }));
