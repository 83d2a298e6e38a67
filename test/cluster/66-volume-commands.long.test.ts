import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runScript } from "@drover/lib/backup/machine-access";
import type { ReportedSnapshot, ReportedVolume } from "@drover/lib/volume-report";
import { afterAll, beforeAll, expect, it } from "vitest";
import { machineAccess } from "../../cli/backup/access";
import { runningOutputs } from "../../cli/cluster/outputs";
import { BlockStorage } from "../../cli/volumes/block-storage";
import { run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";

const folder = mkdtempSync(join(tmpdir(), "drover-volumes-"));
const drover = async (...words: string[]) => (await succeeded(run("./drover", words))).stdout;
const inApp = async (script: string) => (await drover("exec", "ledger", "--", "sh", "-c", script)).trim();
const access = async () => machineAccess(stack, await runningOutputs(stack));

async function own(): Promise<{ volumes: ReportedVolume[]; snapshots: ReportedSnapshot[]; temporary: string[] }> {
  const { volumes, snapshots, temporaryVolumes } = await new BlockStorage(await access()).inventory();
  const isOwn = ({ name }: { name: string }) => name.startsWith("ledger");
  const temporary = temporaryVolumes.map(({ name }) => name).filter((name) => name.endsWith("-restore"));
  return { volumes: volumes.filter(isOwn), snapshots: snapshots.filter(isOwn), temporary };
}

async function deployOn(slave: string): Promise<void> {
  const external = { name: "ledger", provider: "dvdi", options: { "dvdi/driver": "rexray" } };
  const app = {
    ...{ id: "ledger", cmd: "exec sleep 3600", cpus: 0.05, mem: 32, taskKillGracePeriodSeconds: 1 },
    constraints: [["machine", "IS", slave]],
    upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest" },
      volumes: [{ containerPath: "/data", mode: "RW", external }],
    },
  };
  writeFileSync(join(folder, "app.json"), JSON.stringify(app));
  await drover("deploy", join(folder, "app.json"));
}

beforeAll(async () => {
  await LocalCluster.running();
});

afterAll(async () => {
  rmSync(folder, { recursive: true });
  await run("./drover", ["remove", "ledger", "--yes"]);
  const storage = new BlockStorage(await access());
  const { volumes, snapshots } = await own();
  for (const { name } of snapshots) await storage.removeSnapshot(name);
  for (const { name } of volumes) await storage.remove(name);
});

const listing = "cd /data; find . -printf '%p %y %m %U %n %l\\n' | sort; du -k sparse | cut -f1; cat row";
let saved: string;

it("takes snapshots of a volume, and grows it, on whichever slave uses it", async () => {
  for (const [index, slave] of ["slave-000", "slave-001"].entries()) {
    await deployOn(slave);
    await inApp(`echo ${slave} >/data/row`);
    if (index === 0) {
      await inApp("cd /data; ln row .hard; ln -s row soft; truncate -s 100M sparse; chown 70 . row; chmod 700 .");
      saved = await inApp(listing);
    }
    const [{ sizeGb } = { sizeGb: 0 }] = (await own()).volumes;
    await drover("volumes", "snapshot", "ledger", `ledger-${index}`);
    await drover("volumes", "grow", "ledger", String(sizeGb + 1));
    expect((await own()).volumes).toMatchObject([{ sizeGb: sizeGb + 1, holder: { slave } }]);
  }
});

it("restores a snapshot under the running app only with consent, and can undo that", async () => {
  await inApp("touch /data/later");
  const later = await inApp(listing);
  const refused = await run("./drover", ["volumes", "restore", "ledger-0"]);
  expect(refused).toMatchObject({ code: 2, stdout: expect.stringContaining("stop the app ledger") });
  await drover("volumes", "restore", "ledger-0", "--yes");
  expect(await inApp(listing)).toBe(saved);
  const { snapshots, temporary } = await own();
  expect(temporary).toEqual([]);
  await drover("volumes", "restore", snapshots.find(({ name }) => name.includes("-replaced-"))?.name ?? "", "--yes");
  expect(await inApp(listing)).toBe(later);
});

it("repairs a detached volume that has lost its signature", async () => {
  const files = await inApp(listing);
  await drover("scale", "ledger", "0");
  await expect.poll(async () => (await own()).volumes[0]?.holder, { timeout: 60_000, interval: 1_000 }).toBeUndefined();
  const cluster = await access();
  const [slave] = (await new BlockStorage(cluster).inventory()).slaves;
  const damage = "dd if=/dev/zero of=/var/lib/drover/block-store/volumes/ledger/disk.img bs=2048 count=1 conv=notrunc";
  await runScript(cluster.slave(slave), damage, 60_000);

  const refused = await run("./drover", ["volumes", "restore", "ledger-0", "--yes"]);
  expect(refused).toMatchObject({ code: 1, output: expect.stringContaining("drover volumes check ledger") });
  expect(await drover("volumes", "check", "ledger")).toContain("ledger was checked");
  await drover("scale", "ledger", "1");
  expect(await inApp(listing)).toBe(files);
});

it("checks a volume that is in use, and restores a snapshot to a new volume", async () => {
  expect(await drover("volumes", "check", "ledger", "--no-snapshot", "--yes")).toContain("start the app ledger again");
  expect(await inApp("cat /data/row")).toBe("slave-001");
  await drover("volumes", "restore", "ledger-0", "--to", "ledger_copy");
  expect((await own()).volumes.map(({ name }) => name)).toEqual(["ledger", "ledger_copy"]);
});

it("removes only an unused volume, and only with consent", async () => {
  expect((await run("./drover", ["volumes", "remove", "ledger", "--yes"])).output).toContain("used by the app ledger");
  expect((await run("./drover", ["volumes", "remove", "ledger_copy"])).code).toBe(2);
  await drover("volumes", "remove", "ledger_copy", "--yes");
  expect((await own()).volumes.map(({ name }) => name)).toEqual(["ledger"]);
});
