import { it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

const services = "zookeeper mesos-master marathon chronos";

/** Runs a script with `$root` set to each service's root file system, and then to the machine's. */
const inEachRoot = (script: string) =>
  `for root in $(docker inspect -f '{{.GraphDriver.Data.MergedDir}}' ${services}) ""; do ${script}; done`;

it("a core machine's clock is five minutes ahead: `status` reports it, and the masters agree on the leader", () =>
  underFault({
    async inject(cluster) {
      const hostname = await cluster.leader("mesos");
      await cluster.withTools(hostname, "cp /usr/lib/*/faketime/libfaketimeMT.so.1 /proc/1/root/run/faketime.so");
      const change = (script: string) => cluster.on(hostname, `${inEachRoot(script)}; docker restart ${services}`);
      try {
        // On the machine, preload the library only for logins, because it breaks sshd itself.
        await change(`cp /run/faketime.so $root/usr/lib/; echo +300 >$root/etc/faketimerc
if [ "$root" ]; then echo /usr/lib/faketime.so >$root/etc/ld.so.preload
else echo LD_PRELOAD=/usr/lib/faketime.so >>/etc/environment; fi`);
        await until("`status` to report only the clock", 120, async () => {
          const problems = await cluster.problems();
          ensure(new RegExp(`^clock: ${hostname} is (29\\d|300) s ahead[^;]*$`).test(problems), problems);
          return true;
        });
        await cluster.waitUntilMastersAgree();
      } finally {
        await cluster.on(hostname, "sed -i /faketime/d /etc/environment");
        await change("rm -f $root/etc/ld.so.preload $root/etc/faketimerc $root/usr/lib/faketime.so");
      }
    },
  }));
