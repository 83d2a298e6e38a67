import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { listBlockVolumes } from "@drover/lib/backup/block-volumes";
import { readSecretsKey } from "@drover/lib/backup/definitions";
import { FolderDestination, openFolder } from "@drover/lib/backup/folder";
import { takeBackup } from "@drover/lib/backup/take-backup";
import { secretsKeyFile, unseal } from "@drover/lib/sealed-secret";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { machineAccess } from "../../cli/backup/access";
import { queryBackupService } from "../../cli/backup/service";
import { configFile } from "../../cli/pulumi/stack";
import { restoreBlockVolume } from "../../cli/restore/write-volume";
import { removeVolume } from "./support/block-volume";
import { pulumi, type RunOptions, run, succeeded } from "./support/cli";
import { docker } from "./support/engine";
import { stack } from "./support/environment";
import { LocalCluster } from "./support/local";
import { onMachine } from "./support/machine";
import { ensure, until } from "./support/until";

// test/recovery has the whole drill, with PostgreSQL, a folder and S3.

const folder = mkdtempSync(join(tmpdir(), "drover-backups-"));
const appIds = Array.from({ length: 20 }, (_, index) => `/busy/app-${index}`);
let cluster: LocalCluster;

const drover = (args: string[], options?: RunOptions) => run("./drover", args, { timeoutSeconds: 540, ...options });
const on = (hostname: string, command: string) =>
  onMachine(stack, cluster.outputs, hostname, command, { timeoutSeconds: 180 });
const access = () => machineAccess(stack, cluster.outputs);
const slave = () => cluster.slaves().at(-1) ?? "";

/** Runs a script in the volume `notes`. */
const inVolume = (script: string, options = "--rm") =>
  on(slave(), `docker run ${options} -v notes:/v -w /v --entrypoint sh postgis:15-3.3 -euc '${script}'`);

interface SavedGroup {
  id: string;
  apps: { id: string; env: Record<string, string>; labels: Record<string, string> }[];
  groups: SavedGroup[];
}

const busyApps = (root: object) => (root as SavedGroup).groups.find(({ id }) => id === "/busy")?.apps ?? [];

/** One deployment that gives all apps the same label. */
function deployRound(round: number, env: object = {}): Promise<unknown> {
  const apps = appIds.map((id) => ({ id, cmd: "sleep 1000", instances: 0, env, labels: { round: String(round) } }));
  return cluster.frontDoor.marathon("/v2/groups/busy?force=true", { method: "PUT", body: { apps } });
}

beforeAll(async () => {
  cluster = await LocalCluster.running();
  await deployRound(0);
});

afterAll(async () => {
  rmSync(folder, { recursive: true });
  await cluster.frontDoor.marathon("/v2/groups/busy?force=true", { method: "DELETE" });
});

it("20 backups during constant deployments each have every app, from one deployment", async () => {
  let isDeploying = true;
  const deploying = (async () => {
    // A request may time out on a loaded host. The rounds in the backups prove that deployments went on.
    for (let round = 1; isDeploying; round++) await deployRound(round).catch(() => delay(200));
  })();
  const rounds = new Set<string | undefined>();
  try {
    for (let number = 0; number < 20; number++) {
      const path = join(folder, `busy-${number}`);
      await takeBackup({
        ...{ environment: stack, chronos: "core", hasSharedVolume: false, hasSlaves: true, scheduled: false },
        access: access(),
        destination: new FolderDestination(path),
        readState: async () => undefined,
        progress: () => {},
      });
      const apps = busyApps((await openFolder(path)).definitions?.marathon ?? {});
      expect(apps.map(({ id }) => id).sort()).toEqual([...appIds].sort());
      expect(new Set(apps.map(({ labels }) => labels.round)).size).toBe(1);
      rounds.add(apps[0]?.labels.round);
    }
  } finally {
    isDeploying = false;
    await deploying;
  }
  expect(rounds.size).toBeGreaterThan(10);
}, 1_200_000);

it("saves a block volume in use while a core machine is down, and writes it back exactly", async () => {
  await on(slave(), "docker volume create -d rexray -o size=1 -o fs=xfs notes");
  onTestFinished(() => removeVolume(cluster, "notes"));
  await inVolume(`mkdir d; echo text > "d/a b"; ln "d/a b" hard; ln -s d link; truncate -s 50M sparse
    head -c 3000000 /dev/urandom > big; chown -R 70:71 .; chmod 700 .`);
  const listing = `find . -printf "%p %y %m %U:%G %n %l\\n" | sort; find . -type f -printf "%p %T@\\n" -exec md5sum {} + | sort`;
  const before = await inVolume(listing);
  const user = (await inVolume("exec sleep 3600", "-d --rm")).trim();
  const { source } = await cluster.frontDoor.marathon<{ source: string }>("/v2/secrets", {
    method: "POST",
    body: { value: "hunter2" },
  });
  await deployRound(0, { TOKEN: source });

  const machine = `drover-${stack}-${cluster.core()[0]?.hostname}`;
  const path = join(folder, "degraded");
  await docker("kill", machine);
  const { output } = await until("a backup with two core machines", 120, async () => {
    await cluster.frontDoor.marathon("/v2/leader");
    return true;
  })
    .then(() => succeeded(drover(["backup", path])))
    .finally(() => docker("start", machine));
  expect(output).toMatch(/Saved:[\s\S]*block volume notes[\s\S]*Pulumi state[\s\S]*Not saved:[\s\S]*unencrypted/);
  expect(await on(slave(), "sudo ls -R /var/lib/drover/block-store; docker ps -a")).not.toContain("drover-backup");

  const backup = await openFolder(path);
  const { marathon = {}, secretsKey = "" } = backup.definitions ?? {};
  expect(unseal(secretsKey, busyApps(marathon)[0]?.env.TOKEN ?? "")).toBe("hunter2");
  expect(backup.state?.environmentFile).toBe(readFileSync(configFile(stack), "utf8"));
  const saved = backup.manifest.blockVolumes.find(({ name }) => name === "notes");
  if (!saved) throw new Error("the backup lacks the volume");
  const restore = () => restoreBlockVolume({ access: access(), backup, progress() {} }, saved);

  await expect(restore()).rejects.toThrow("one container at a time");
  await on(slave(), `docker rm -f ${user}`);
  await inVolume("rm big; echo new > new");
  await restore();
  expect(await inVolume(listing)).toBe(before);

  await removeVolume(cluster, "notes");
  await restore();
  expect(await inVolume(listing)).toBe(before);
  expect((await listBlockVolumes(access())).find(({ name }) => name === "notes")).toMatchObject({ fs: "xfs" });
  await until("a healthy cluster", 300, () => succeeded(drover(["status", "--timeout", "10"])));
}, 1_200_000);

it("fails when it cannot read the secrets key, and leaves no folder", async () => {
  const [first] = access().core;
  if (!first) throw new Error("there is no core machine");
  // Overwritten in place, because the container has this very file mounted.
  const file = `$(docker inspect -f "{{range .Mounts}}{{println .Source}}{{end}}" marathon | grep ${secretsKeyFile})`;
  const onCore = (script: string) =>
    Promise.all(cluster.core().map(({ hostname }) => on(hostname, `sudo sh -euc '${script}'`)));
  await onCore(`cp ${file} /run/saved.key; : > ${file}`);
  const path = join(folder, "keyless");
  const { code, output } = await drover(["backup", path]).finally(() =>
    onCore(`cat /run/saved.key > ${file}; rm /run/saved.key`),
  );
  expect(output).toContain("cannot read the key of the apps' secrets");
  expect([code, existsSync(path)]).toEqual([1, false]);
  expect(await readSecretsKey([first])).toMatch(/^[\da-f,]{64,}$/);
});

it("encrypts with a password, and rejects a wrong one", async () => {
  const path = join(folder, "repository");
  const withPassword = (password: string) => ({ env: { DROVER_BACKUP_PASSWORD: password } });
  expect((await succeeded(drover(["backup", path], withPassword("right")))).output).not.toContain("unencrypted");
  const wrong = await drover(["backup", path], withPassword("wrong"));
  expect([wrong.code, wrong.output]).toEqual([1, expect.stringContaining(`wrong password for ${path}`)]);
  expect((await drover(["backup", path])).output).toContain("needs a password");
  const { stdout } = await succeeded(drover(["backups", path, "--verify", "--json"], withPassword("right")));
  expect(JSON.parse(stdout)).toMatchObject([{ environment: stack, scheduled: false }]);
});

it("backs up on a schedule to SFTP, with the state, and reports a failure", async () => {
  const config = readFileSync(configFile(stack), "utf8");
  onTestFinished(async () => {
    writeFileSync(configFile(stack), config);
    await succeeded(drover(["up"]));
    await on(slave(), "rm -rf repository");
  }, 600_000);
  // A slave plays the SFTP server.
  const { ssh } = cluster.outputs;
  const settings = {
    repository: `sftp:${ssh.user}@${cluster.machine(slave()).address}:repository`,
    schedule: "* * * * *",
    "keep.last": "1",
    sshHostKey: (await on(slave(), "cat /etc/ssh/ssh_host_ed25519_key.pub")).trim(),
  };
  const set = (key: string, input: string, kind: string) =>
    succeeded(pulumi(["config", "set", kind, "--path", `drover:backup.${key}`, "-s", stack], { input }));
  for (const [key, value] of Object.entries(settings)) await set(key, value, "--plaintext");
  await set("password", "a long password", "--secret");
  await set("sshKey", ssh.privateKey, "--secret");
  await succeeded(drover(["up"]));

  const status = async () => (await queryBackupService(access().core)).status;
  const { output } = await succeeded(drover(["backup"]));
  expect(output).toMatch(/Saved:[\s\S]*Pulumi state[\s\S]*Not saved:/);
  const manual = /Backup (\S+) of/.exec(output)?.[1] ?? "";
  await until("a scheduled backup with the state", 600, async () => {
    const current = await status();
    ensure((current.last?.id ?? "") > manual && !current.last?.warning, current);
    return true;
  });

  await on(slave(), "chmod 000 repository");
  await until("a reported failure", 600, async () => {
    const { output } = await drover(["status", "--timeout", "10"]);
    ensure(/backups.*last \d{4}-.* failed: /s.test(output), output);
    return true;
  }).finally(() => on(slave(), "chmod 700 repository"));
}, 2_400_000);
