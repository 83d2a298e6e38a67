import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { dockerMtu } from "./docker-mtu";
import { growDataDisk } from "./grow-data-disk";

/** A temporary directory of executable files, and a function that runs one with the others on its PATH. */
function programs(files: Record<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), "drover-scripts-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content, { mode: 0o755 });
  const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` };
  const run = (name: string, ...args: string[]) => execFileSync(join(folder, name), args, { env, encoding: "utf8" });
  return { folder, run };
}

it.each([
  [1450, undefined, 1450],
  [9000, undefined, undefined],
  [1500, 1450, 1500],
])("an uplink with MTU %i changes Docker's from %s to %s", (uplink, before, after) => {
  const links = Object.entries({ lo: 65_536, ens3: uplink, docker0: 1400 }).map(([ifname, mtu]) => {
    return { ifname, mtu, addr_info: [{ family: "inet" }] };
  });
  const { folder, run } = programs({
    mtu: dockerMtu.files[0]?.content ?? "",
    ip: `#!/bin/sh\necho '${JSON.stringify([...links, {}])}'\n`,
    "daemon.json": JSON.stringify({ dns: ["10.0.0.10"], mtu: before }),
  });
  const config = join(folder, "daemon.json");
  run("mtu", config);
  expect(JSON.parse(readFileSync(config, "utf8"))).toEqual({ dns: ["10.0.0.10"], mtu: after });
});

it("resizes the file system on the device that is mounted at /disk/ssd", () => {
  const { run } = programs({
    grow: growDataDisk.files[0]?.content ?? "",
    findmnt: '#!/bin/sh\ncase "$*" in *" /disk/ssd") echo /dev/no-such-disk;; esac\n',
    resize2fs: '#!/bin/sh\necho "resized $1"\n',
  });
  expect(run("grow")).toBe("resized /dev/no-such-disk\n");
});
