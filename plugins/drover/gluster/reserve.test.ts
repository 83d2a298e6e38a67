import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { diskReserve } from "../../../components/storage/gluster-options";
import { environmentOf } from "../../../stacks/environment";
import { blockingReserve, inodeWatchdog } from "../../../templates/storage/brick-watchdogs";
import { type GlusterVolumeInputs, glusterVolume } from "../resources/gluster-volume";
import { type Disk, storageReserve } from "./reserve";

const GB = 1024 ** 3;

/** A half-full disk. */
function disk(sizeGb: number, reservedShare = 0): Disk {
  const size = sizeGb * GB;
  return { size, free: size / 2, available: size / 2 - size * reservedShare };
}

const reserveGb = (disks: Disk[], gb?: number) => Number.parseInt(storageReserve(disks, gb), 10) / 1024;

describe("storage.reserve", () => {
  it.each([
    [2, 0.5],
    [10, 1],
    [100, 5],
    [4000, 10],
  ])("keeps free on a disk of %d GB: %d GB", (size, expected) => {
    expect(reserveGb([disk(size)])).toBe(expected);
  });

  it("adds the blocks that the file system reserves for root, which ZooKeeper cannot use", () => {
    expect(reserveGb([disk(500, 0.05)], 2)).toBe(27);
    expect(reserveGb([{ size: 500 * GB, free: GB, available: 0 }], 2)).toBe(27);
  });

  it("protects the brick that needs most, but leaves half of the smallest disk by default", () => {
    expect(reserveGb([disk(100), disk(100, 0.05)])).toBe(10);
    expect(reserveGb([disk(20), disk(4000, 0.05)])).toBe(10);
  });

  it("rejects a setting that leaves the volume no space", () => {
    expect(() => storageReserve([disk(10)], 10)).toThrow("Lower drover:sharedVolume.reserveGb");
  });

  it("is 2 GB on Docker unless it is configured", () => {
    expect(diskReserve(environmentOf("test", {}))).toEqual({ gb: 2, uid: 1000, gid: 65534 });
    expect(diskReserve(environmentOf("test", { "drover:sharedVolume": '{"reserveGb":7}' })).gb).toBe(7);
  });

  it("updates a volume that an earlier release created without one", () => {
    const olds = { servers: [], options: {}, poolOptions: {}, quotasGb: {} } as unknown as GlusterVolumeInputs;
    const news = { ...olds, reserve: diskReserve(environmentOf("test", {})) };
    expect(glusterVolume.changed(olds as never, news)).toBe(true);
    expect(glusterVolume.changed(news as never, news)).toBe(false);
  });
});

describe("the inode watchdog", () => {
  /** Returns a function that runs one check and returns the volume's `storage.reserve` after it. */
  function watchdog(initial: string): (total: number, free: number) => string {
    const dir = mkdtempSync(join(tmpdir(), "inode-watchdog-"));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const info = join(dir, "vols/gv0/info");
    mkdirSync(join(dir, "vols/gv0"), { recursive: true });
    writeFileSync(info, `storage.reserve=${initial}\n`);
    const program = (name: string, text: string) => writeFileSync(join(dir, name), text, { mode: 0o755 });
    program("watchdog", inodeWatchdog.script);
    program("stat", '#!/bin/sh\n[ "$3" = %c ] && echo "$TOTAL" || echo "$FREE"\n');
    program("gluster", `#!/bin/sh\necho "$5=$6" > ${info}\n`);
    return (total, free) => {
      const env = { PATH: `${dir}:${process.env.PATH}`, TOTAL: String(total), FREE: String(free) };
      execFileSync(join(dir, "watchdog"), ["gv0", dir, dir], { env });
      return readFileSync(info, "utf8").trim().replace("storage.reserve=", "");
    };
  }

  it("blocks the volume while few inodes are free", () => {
    const check = watchdog("100MB");
    expect(check(8_000_000, 200_000)).toBe("100MB");
    expect(check(8_000_000, 199_999)).toBe(blockingReserve);
    expect(check(8_000_000, 300_000)).toBe("100MB");
  });

  it("does not block a file system without an inode limit", () => {
    expect(watchdog("100MB")(0, 0)).toBe("100MB");
  });

  it("does not unblock a volume that another server has blocked", () => {
    expect(watchdog(blockingReserve)(8_000_000, 7_000_000)).toBe(blockingReserve);
  });
});
