import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { SshTarget } from "../ssh/connection";
import type { Destination } from "./destination";
import { saveVolume, type VolumeSource } from "./save-volume";
import { NeedsTar } from "./slave-restic";
import { sampleLabel } from "./test/samples";

// The commands run on the host. A mock of restic prints the errors, which real file systems give only by chance.

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "drover-save-"));
  for (const folder of ["volume", "tmp"]) mkdirSync(join(root, folder));
  writeFileSync(join(root, "volume", "tag"), "");
});
afterEach(() => rmSync(root, { recursive: true }));

const snapshot = "a".repeat(64);
const unreadable = (name: string, why: string) =>
  `echo '{"message_type":"error","error":{"message":"lstat ${name}: ${why}"},"during":"archival","item":"/volume/${name}"}' >&2; return 3`;

/** @param restic what the mock does after its summary; `$run` counts its runs */
function save(restic: string, source: Partial<VolumeSource> = {}, failure?: Error) {
  const mock = `restic() { echo >>/tmp/runs; run=$(wc -l </tmp/runs)
echo '{"message_type":"summary","snapshot_id":"${snapshot}"}'; ${restic}; }`;
  const destination: Partial<Destination> = {
    write: async (_label, name, tar) => ({ file: `${name}.tar`, addedBytes: (await text(tar)).length }),
    async runOnSlave(_label, { command, onMessage }) {
      if (failure) throw failure;
      const script = `sync() { :; }\n${mock}\n${command}`.replace(/\/(tmp|volume)\b/g, `${root}/$1`);
      const output = String(execFileSync("sh", ["-euc", script], { stdio: "pipe" })).replaceAll(root, "");
      for (const line of output.trim().split("\n")) onMessage(JSON.parse(line));
    },
  };
  const folder = { machine: {} as SshTarget, open: "" };
  return saveVolume(
    { what: "the volume", name: "v", folder, tar: () => Readable.from([Buffer.from("tar")]), ...source },
    {
      destination: destination as Destination,
      label: sampleLabel(),
      progress() {},
      signal: new AbortController().signal,
    },
  );
}

const runs = () => readFileSync(join(root, "tmp", "runs")).length;

it("a file that was deleted meanwhile is no error", async () => {
  expect(await save(unreadable("gone", "no such file or directory"))).not.toHaveProperty("missed");
  expect(runs()).toBe(1);
});

it("a file that was replaced meanwhile is read again", async () => {
  const saved = await save(`[ $run = 1 ] || return 0; ${unreadable("tag", "stale file handle")}`);
  expect([saved.snapshot, saved.missed, runs()]).toEqual([snapshot, undefined, 2]);
});

it("a file that is replaced every time is reported", async () => {
  expect(await save(unreadable("tag", "stale file handle"))).toMatchObject({ missed: ["tag"] });
});

it("any other unreadable file fails the backup", () =>
  expect(save(unreadable("tag", "input/output error"))).rejects.toThrow(/\nlstat tag: input\/output error/));

it.each([
  [1, 2, undefined],
  [3, 3, true],
])("a volume without snapshots that changes during %i reads is read %i times", async (changes, reads, changing) => {
  const saved = await save(`[ $run -gt ${changes} ] || echo row >>/volume/tag`, { untilStable: true });
  expect([runs(), saved.changing]).toEqual([reads, changing]);
});

it("a tar archive replaces a slave without restic, and a failed one only if it needs no slave", async () => {
  const archive = { file: "v.tar", bytes: 3, addedBytes: 3 };
  expect(await save(":", {}, new NeedsTar("no restic"))).toEqual(archive);
  expect(await save(":", { hasTarElsewhere: true }, new Error("its disk is full"))).toEqual(archive);
  await expect(save(":", {}, new Error("its disk is full"))).rejects.toThrow(
    "cannot save the volume: its disk is full",
  );
});
