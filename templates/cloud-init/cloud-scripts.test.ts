import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { dockerPart } from "../machine/docker";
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
  [[1450], 1450],
  [[9000], undefined],
  [[1450, 1450], 1450],
  [[1450, 1500], 1500],
])("after boots with the uplink MTUs %j, Docker's is %s", (uplinks, mtu) => {
  const original = dockerPart({ resolvers: ["10.0.0.10"] }).files?.[0]?.content ?? "";
  const { folder, run } = programs({
    mtu: dockerMtu.files?.[0]?.content ?? "",
    ip: `#!/bin/sh
case "$*" in
  *address*) printf '1: %s    inet 10.0.0.1/8\\n' lo ens3 docker0 br-0123456789ab ;;
  *lo) echo "1: lo: <UP> mtu 65536 qdisc noqueue" ;;
  *ens3) echo "2: ens3: <UP> mtu $(cat "$0.uplink") qdisc fq" ;;
  *) echo "3: bridge: <UP> mtu 1400 qdisc noqueue" ;;
esac
`,
    "daemon.json": original,
  });
  const config = join(folder, "daemon.json");
  for (const uplink of uplinks) {
    writeFileSync(join(folder, "ip.uplink"), String(uplink));
    run("mtu", config);
  }
  expect(JSON.parse(readFileSync(config, "utf8"))).toEqual({ ...JSON.parse(original), mtu });
});

it("resizes the file system on the device that is mounted at /disk/ssd", () => {
  const { run } = programs({
    grow: growDataDisk.files?.[0]?.content ?? "",
    findmnt: '#!/bin/sh\ncase "$*" in *" /disk/ssd") echo /dev/no-such-disk;; esac\n',
    resize2fs: '#!/bin/sh\necho "resized $1"\n',
  });
  expect(run("grow")).toBe("resized /dev/no-such-disk\n");
});
