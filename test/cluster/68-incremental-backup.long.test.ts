import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { listBlockVolumes } from "@drover/lib/backup/block-volumes";
import { runScript } from "@drover/lib/backup/machine-access";
import { slaveOf } from "@drover/lib/backup/persistent-volumes";
import { Repository } from "@drover/lib/backup/repository";
import { Restic } from "@drover/lib/backup/restic";
import { VolumeRepository } from "@drover/lib/backup/volume-repository";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { condaProgram } from "@drover/lib/test/programs";
import { folderOf, overSsh } from "@drover/lib/volumes/copy";
import { afterAll, beforeAll, expect, it } from "vitest";
import { machineAccess } from "../../cli/backup/access";
import { resticStep } from "../../cli/backup/programs";
import { copySavedPath, findSavedPath } from "../../cli/backup/saved-files";
import { runStep } from "../../cli/steps/step";
import { removeVolume } from "./support/block-volume";
import { run, succeeded } from "./support/cli";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

const folder = mkdtempSync(join(tmpdir(), "drover-backups-"));
const location = join(folder, "repository");
const password = "correct horse";
const volume = "journal-files";
const shared = "/mnt/gv0/journal";

/** Each task appends what it found on its volume when it started. */
const app = {
  id: "/journal/db",
  role: "journal",
  instances: 2,
  cpus: 0.01,
  mem: 32,
  cmd: 'echo "found $(cat data/token)" >>data/starts; [ -e data/token ] || echo $MESOS_TASK_ID >data/token; exec sleep 3600',
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 8 } }] },
};

let cluster: LocalCluster;

const access = () => machineAccess(stack, cluster.outputs);
const drover = (...args: string[]) =>
  run("./drover", args, { timeoutSeconds: 400, env: { DROVER_BACKUP_PASSWORD: password } });
const onSlave = (command: string) =>
  onMachine(stack, cluster.outputs, cluster.slaves()[0] ?? "", command, { timeoutSeconds: 180 });
const image = "$(docker inspect -f '{{.Image}}' volumes)";
const startUser = () =>
  onSlave(`docker run -d --rm --name ${volume} -v ${volume}:/v -w /v --entrypoint sleep ${image} 3600`);
const inVolume = (script: string) => onSlave(`docker exec ${volume} sh -euc '${script}'`);
const listing = `find . -printf "%p %y %m %U:%G %n %l\\n" | sort; find . -type f -printf "%p %T@\\n" -exec md5sum {} + | sort`;

/** Runs a script in the volume of each running instance. @returns the sorted outputs */
function inInstances(script: string): Promise<string[]> {
  return until("two running instances", 180, async () => {
    const { volumes } = await cluster.frontDoor.marathon<{ volumes: InstanceVolumes[] }>("/v2/persistent-volumes");
    const running = volumes.filter(({ appId, status }) => appId === app.id && status === "in-use");
    ensure(running.length === 2, volumes);
    const outputs = running.map((owner) => {
      const machine = access().slave(slaveOf(owner));
      const path = folderOf(overSsh(machine), { role: owner.role, persistenceId: owner.persistenceIds[0] ?? "" });
      return runScript(machine, `cd ${path}; ${script}`, 60_000);
    });
    return (await Promise.all(outputs)).sort();
  });
}

async function backUp(): Promise<{ id: string; output: string }> {
  const others = (await listBlockVolumes(access())).filter(({ name }) => name !== volume);
  const { output } = await succeeded(drover("backup", location, ...others.map(({ name }) => `--skip=volume:${name}`)));
  expect(output).not.toContain("in full");
  return { id: /Backup (\S+) of/.exec(output)?.[1] ?? "", output };
}

beforeAll(async () => {
  await runStep(resticStep);
  cluster = await LocalCluster.running();
  await cluster.frontDoor.marathon("/v2/groups", { method: "POST", body: { id: "/journal", apps: [app] } });
  await onSlave(`docker volume create -d rexray -o size=1 ${volume}`);
  await startUser();
  await inVolume(`mkdir d; echo text >"d/a [b]"; ln "d/a [b]" hard; ln -s d link; mkfifo pipe; truncate -s 50M sparse
    head -c 3000000 /dev/urandom >big; chown -R 70:71 .; chmod 700 .`);
  await onSlave(`sudo sh -c 'mkdir ${shared}; echo saved >${shared}/page; echo saved >${shared}/other'`);
  await inInstances("cat token");
  await backUp();
}, 900_000);

afterAll(async () => {
  rmSync(folder, { recursive: true });
  await cluster.frontDoor.marathon("/v2/groups/journal?force=true", { method: "DELETE" });
  await onSlave(`docker rm -f ${volume}; sudo rm -rf ${shared}`);
  await removeVolume(cluster, volume);
}, 300_000);

it("a second backup reads only the changed file, with a key that does not open the main repository", async () => {
  await inVolume("echo new >new");
  const { id, output } = await backUp();
  await inVolume("rm new");
  expect(output).toMatch(/"data" of \/journal\/db, instance 2/);
  const main = new Restic({ location, password });
  const { restic } = new VolumeRepository(main.options, await main.masterKey(), stack);
  const { snapshot = "" } = (await new Repository(main.options).open(id)).manifest.blockVolumes[0] ?? {};
  // Older releases of restic do not print a snapshot's summary.
  const variables = { PATH: dirname(await condaProgram("restic", "0.18")) };
  const { summary } = JSON.parse(await new Restic({ ...restic.options, variables }).run(["cat", "snapshot", snapshot]));
  expect(summary).toMatchObject({ files_new: 1, files_changed: 0, files_unmodified: 4 });
  await expect(new Restic({ ...restic.options, location }).masterKey()).rejects.toThrow("wrong password");

  await succeeded(drover("backups", location, "--delete", id));
  expect(await restic.run(["snapshots", "--json"])).not.toContain(id);
  await succeeded(drover("backups", location, "--verify"));
}, 900_000);

it("a volume is read in place only while nothing writes to it", async () => {
  const snapshot = `taking a snapshot of block volume ${volume}`;
  expect((await backUp()).output).not.toContain(snapshot);
  // At any instant, `a` is equal to `z` or one ahead.
  const count =
    "n=0; while [ ! -e stop ]; do n=$((n+1)); echo $n >new; mv new a; echo $n >new; mv new z; sleep 0.05; done";
  await onSlave(`docker exec -d ${volume} sh -c '${count}; rm a z stop'`);
  const { id, output } = await backUp().finally(() => inVolume("touch stop; while [ -e stop ]; do sleep 0.1; done"));
  expect(output).toContain(snapshot);
  const backup = await new Repository({ location, password }).open(id);
  const [a = 0, z = 0] = await Promise.all(
    ["a", "z"].map(async (name) => {
      const copy = await copySavedPath(backup, findSavedPath(backup.manifest, `volume:${volume}/${name}`), folder);
      return Number(readFileSync(copy, "utf8"));
    }),
  );
  expect([z, z + 1]).toContain(a);
}, 900_000);

it("lists, copies and restores single files while their apps run", async () => {
  const file = `volume:${volume}/d/a [b]`;
  const { stdout } = await succeeded(drover("backups", location, "--files", `volume:${volume}/d`, "--json"));
  expect(JSON.parse(stdout)).toMatchObject([{ type: "dir" }, { path: file, bytes: 5 }]);
  await succeeded(drover("backups", location, "--files", file, "--to", folder));
  expect(readFileSync(join(folder, "a [b]"), "utf8")).toBe("text\n");

  const tokens = await inInstances("cat token");
  await inInstances("echo lost >token");
  await inVolume("rm -r d; echo kept >kept");
  await onSlave(`sudo sh -c 'echo edited >${shared}/page; echo edited >${shared}/other'`);
  const paths = [
    file,
    "shared-volume:gv0/journal/page",
    ...[1, 2].map((n) => `persistent:/journal/db/${n}/data/token`),
  ];
  await succeeded(drover("restore", location, "--yes", ...paths.map((path) => `--file=${path}`)));
  expect(await inVolume(`cat "d/a [b]" kept; stat -c %u d/*`)).toBe("text\nkept\n70\n");
  expect(await onSlave(`cat ${shared}/page ${shared}/other`)).toBe("saved\nedited\n");
  expect(await inInstances("cat token")).toEqual(tokens);
  const plan = await succeeded(drover("restore", location, "--shared-volume", "--dry-run"));
  expect(plan.stdout).toMatch(/^ {2}journal\/other$/m);
  expect(plan.stdout).not.toContain("journal/page");
}, 900_000);

it("restores a block volume exactly, and gives each instance of a deleted app its data before it runs", async () => {
  const tokens = await inInstances("cat token");
  await inVolume("ln -f d/* hard");
  const before = await inVolume(listing);
  await backUp();
  await inVolume("rm big; echo newer >newer; chmod 755 .");
  await onSlave(`docker rm -f ${volume}`);
  await cluster.frontDoor.marathon(`/v2/apps${app.id}?force=true`, { method: "DELETE" });

  const data = [`--volume=${volume}`, `--delete-data=volume:${volume}`, `--app=${app.id}`];
  await succeeded(drover("restore", location, "--yes", ...data));
  await startUser();
  expect(await inVolume(listing)).toBe(before);
  expect(Number.parseInt(await inVolume("du -k sparse"), 10)).toBeLessThan(1024);
  const starts = await inInstances("[ $(wc -l <starts) -ge 2 ]; tail -n 1 starts");
  expect(starts).toEqual(tokens.map((token) => `found ${token}`));
  expect(await onSlave("docker ps -a; docker volume ls; ls /tmp /run")).not.toMatch(/drover-restic/);
}, 900_000);
