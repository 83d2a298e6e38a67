import { it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

const services = "zookeeper mesos-master marathon chronos";

/** Runs a script for the root of each service, then for the machine's, as `$root`. */
const inEachRoot = (script: string) =>
  `for root in $(docker inspect -f '{{.GraphDriver.Data.MergedDir}}' ${services}) ""; do ${script}; done`;

it("the clock of a core machine is five minutes ahead: `status` says so, and all agree who leads", () =>
  underFault({
    async happens(cluster) {
      const hostname = await cluster.leader("mesos");
      await cluster.beside(hostname, "cp /usr/lib/*/faketime/libfaketimeMT.so.1 /proc/1/root/run/faketime.so");
      const change = (script: string) => cluster.on(hostname, `${inEachRoot(script)}; docker restart ${services}`);
      try {
        // Of the machine only its logins: sshd itself does not bear the library.
        await change(`cp /run/faketime.so $root/usr/lib/; echo +300 >$root/etc/faketimerc
if [ "$root" ]; then echo /usr/lib/faketime.so >$root/etc/ld.so.preload
else echo LD_PRELOAD=/usr/lib/faketime.so >>/etc/environment; fi`);
        await until("`status` to find nothing but the clock", 120, async () => {
          const wrong = await cluster.troubles();
          ensure(new RegExp(`^clock: ${hostname} is (29\\d|300) s ahead[^;]*$`).test(wrong), wrong);
          return true;
        });
        await cluster.untilMastersAgree();
      } finally {
        await cluster.on(hostname, "sed -i /faketime/d /etc/environment");
        await change("rm -f $root/etc/ld.so.preload $root/etc/faketimerc $root/usr/lib/faketime.so");
      }
    },
  }));
