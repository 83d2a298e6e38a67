import { glusterVolume } from "../plugins/drover/resources/gluster-volume";
import { bootServersAndClient, client, servers } from "../plugins/drover/test/gluster-machines";
import { Machines } from "../plugins/drover/test/machines";
import { cachedFolders, sharedVolumeClient } from "../templates/storage/shared-volume";
import { until } from "../test/cluster/support/until";
import { computer } from "./computer";

/** The sequential transfer size in MiB, and the numbers of small files and of small writes. */
const mebibytes = 64;
const smallFiles = 100;
const smallWrites = 250;

/** The best round of each side is reported. */
const rounds = 3;

/** How long a write may hang when a server is lost: `network.ping-timeout` and a margin. */
const stallTimeoutSeconds = 15;

/** Target folders on the client: the three-brick volume, a cached folder of it, and the local disk. */
const folders = { shared: "/mnt/gv0", cached: "/mnt/gv0/cached", local: "/disk/ssd" } as const;

/** The workloads and their commands. Those that write sync before they exit. */
const works = {
  "sequential write": {
    unit: "MiB/s",
    amount: mebibytes,
    script: `dd if=/dev/zero of=big bs=1M count=${mebibytes} conv=fsync status=none`,
  },
  "sequential read": {
    unit: "MiB/s",
    amount: mebibytes,
    script: `dd if=big of=/dev/null bs=1M iflag=direct status=none`,
  },
  "4 KiB writes": {
    unit: "writes/s",
    amount: smallWrites,
    script: `dd if=/dev/zero of=log bs=4k count=${smallWrites} conv=fsync status=none`,
  },
  "small files created": {
    unit: "files/s",
    amount: smallFiles,
    script: `for i in $(seq ${smallFiles}); do dd if=/dev/zero of=small.$i bs=4k count=1 conv=fsync status=none; done`,
  },
  "small files read repeatedly": {
    unit: "files/s",
    amount: smallFiles,
    script: `for i in $(seq ${smallFiles}); do read -r _ <small.$((i % 10 + 1)) || true; done`,
  },
} as const;

async function seconds(machines: Machines, folder: string, script: string): Promise<number> {
  const timed = `before=$(date +%s%N); mkdir -p ${folder}; cd ${folder}; ${script}; echo $((($(date +%s%N) - before) / 1000))`;
  return Number(await machines.run(client, timed)) / 1e6;
}

/**
 * Compares the shared volume with a cached folder, which is the cost of working locks, and with a slave's local disk.
 * Only the stall has a target.
 */
export async function sharedVolume(): Promise<number> {
  const machines = await Machines.make("bench");
  try {
    await glusterVolume.create(await bootServersAndClient(machines), () => {});
    await until("the client's mount", 60, () =>
      machines.run(client, "timeout 10 drover-shared-volume wait && echo yes"),
    );
    const addresses = servers.map((number) => machines.address(number));
    await machines.reconfigure(client, [
      sharedVolumeClient(addresses, false),
      cachedFolders(addresses, false, ["/cached"]),
    ]);
    await until("the cached folder", 60, () => machines.run(client, `findmnt ${folders.cached}`));
    process.stdout.write(`${computer()}; all machines on the host's one disk\n`);
    for (const [what, { unit, amount, script }] of Object.entries(works)) {
      const best = { shared: 0, cached: 0, local: 0 };
      for (let round = 0; round < rounds; round++) {
        for (const side of ["shared", "cached", "local"] as const) {
          best[side] = Math.max(
            best[side],
            amount / (await seconds(machines, `${folders[side]}/bench.${round}`, script)),
          );
        }
      }
      process.stdout.write(
        `${what}, best of ${rounds} x ${amount}: shared volume ${best.shared.toFixed(0)} ${unit}, ` +
          `cached folder ${best.cached.toFixed(0)} ${unit}, ratio ${(best.shared / best.cached).toFixed(2)}; ` +
          `local disk ${best.local.toFixed(0)} ${unit}, ratio ${(best.shared / best.local).toFixed(2)}\n`,
      );
    }
    await machines.lose(2, false);
    const stall = await seconds(
      machines,
      `${folders.shared}/lost`,
      "dd if=/dev/zero of=f bs=64k count=1 conv=fsync status=none",
    );
    process.stdout.write(`first write after losing a server: ${stall.toFixed(1)} s, limit ${stallTimeoutSeconds} s\n`);
    return stall > stallTimeoutSeconds ? 1 : 0;
  } finally {
    await machines.remove();
  }
}
