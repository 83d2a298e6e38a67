import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runScript } from "@drover/lib/backup/machine-access";
import { Restic } from "@drover/lib/backup/restic";
import { VolumeRepository } from "@drover/lib/backup/volume-repository";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { shellWord } from "@drover/lib/ssh/shell";
import { readInventory, slaveFor } from "@drover/lib/volumes/block-inventory";
import { machineAccess } from "../cli/backup/access";
import { resticStep } from "../cli/backup/programs";
import { runningOutputs } from "../cli/cluster/outputs";
import { defaultEnvironment } from "../cli/environments";
import { root } from "../cli/host/paths";
import { runStep } from "../cli/steps/step";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

const volume = "bench-backup";
const megabyte = 1024 ** 2;
const totalMb = Number(process.env.DROVER_BENCH_MB ?? 2048);
const changedMb = 16;
const fileKb = { large: 1000, small: 100 };
const timeoutMs = 600_000;

const password = { RESTIC_PASSWORD: "bench", DROVER_BACKUP_PASSWORD: "bench" };

interface Run {
  seconds: number;
  /** Of the process and its descendants together. */
  peakMb: number;
}

function residentMb(pid: string): number {
  try {
    const own = Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) / 1024;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
    return children.reduce((sum, child) => sum + residentMb(child), own);
  } catch {
    // It has exited.
    return 0;
  }
}

async function measure(command: string, ...args: string[]): Promise<Run> {
  // Earlier writes must not slow this run down.
  execFileSync("sync");
  const started = performance.now();
  const child = spawn(command, args, { env: { ...process.env, ...password }, stdio: ["ignore", "ignore", "inherit"] });
  let peakMb = 0;
  const sampler = setInterval(() => {
    peakMb = Math.max(peakMb, residentMb(String(child.pid)));
  }, 200);
  const [code] = await once(child, "exit").finally(() => clearInterval(sampler));
  if (code !== 0) throw new Error(`${command} exited with ${code}`);
  return { seconds: (performance.now() - started) / 1000, peakMb };
}

const sizeMb = (folder: string) => Number.parseInt(execFileSync("du", ["-sb", folder]).toString(), 10) / megabyte;

/** Writes the same files wherever it runs. They are a key stream, which restic can neither compress nor deduplicate. */
function writeScript(folder: string, mb: number, kb: number, seed: number): string {
  const stream = `openssl enc -aes-128-ctr -K ${String(seed).padStart(32, "0")} -iv ${"0".repeat(32)}`;
  return `head -c ${mb}M /dev/zero | ${stream} | split -a 6 -d -b ${kb}K - ${shellWord(`${folder}/`)}`;
}

/** Calls `work`, and returns the largest peak memory of a restic on the slave meanwhile. */
async function withSlavePeak<T>(slave: SshTarget, work: () => Promise<T>): Promise<[T, number]> {
  const flag = `/run/${volume}`;
  await runScript(slave, `touch ${flag}`, timeoutMs);
  const script = `while [ -e ${flag} ]; do for pid in $(pgrep -x restic); do grep -s VmHWM /proc/$pid/status || true; done; sleep 1; done`;
  const [samples, result] = await Promise.all([
    runScript(slave, script, timeoutMs),
    work().finally(() => runScript(slave, `rm ${flag}`, timeoutMs)),
  ]);
  return [result, Math.max(...(samples.match(/\d+/g) ?? [Number.NaN]).map(Number)) / 1024];
}

/**
 * Compares `drover backup` of a running cluster with plain restic on the same files. Both write to a folder of this host.
 * The files are on a block volume that a container has mounted. The cluster is `$DROVER_ENV` or `local`, and its other
 * block and persistent volumes are skipped. Its shared volume is saved too, and should be nearly empty. `$DROVER_BENCH_MB` changes the size.
 */
export async function backup(): Promise<number> {
  const stack = defaultEnvironment().name;
  const access = machineAccess(stack, await runningOutputs(stack));
  const inventory = await readInventory(access);
  const others = inventory.volumes.map(({ name }) => name);
  if (others.includes(volume)) throw new Error(`${stack} already has a volume ${volume}`);
  const skips = ["persistent-volumes", ...others.map((name) => `volume:${name}`)].flatMap((name) => ["--skip", name]);
  const slave = access.slave(slaveFor(inventory));
  await runStep(resticStep);
  const work = mkdtempSync(join(tmpdir(), "drover-bench-"));
  const files = join(work, "files");
  const data = `/var/lib/drover/volumes/${volume}/data`;
  mkdirSync(files);

  const write = async (mb: number, kb: number, seed: number, clear = "") => {
    const script = (folder: string) =>
      `${clear && `find ${shellWord(folder)} -type f -delete;`} ${writeScript(folder, mb, kb, seed)}`;
    execFileSync("sh", ["-euc", script(files)]);
    await runScript(slave, `${script(data)}; sync -f ${data}`, timeoutMs);
  };
  const [ours, theirs] = [join(work, "drover"), join(work, "plain")];
  const both = async (isFirst: boolean) => {
    for (const folder of isFirst ? [ours, theirs] : []) {
      rmSync(folder, { recursive: true, force: true });
      await measure("restic", "-r", folder, "init");
    }
    // Neither side's time includes creating its repositories.
    if (isFirst) {
      const main = new Restic({ location: ours, password: password.RESTIC_PASSWORD });
      await new VolumeRepository(main.options, await main.masterKey(), stack).restic.run(["init"]);
    }
    const before = { drover: sizeMb(ours), plain: sizeMb(theirs) };
    const plain = await measure("restic", "--no-cache", "-r", theirs, "backup", files);
    const [drover, slaveMb] = await withSlavePeak(slave, () =>
      measure(join(root, "drover"), "backup", ours, stack, ...skips),
    );
    return {
      seconds: { drover: drover.seconds, plain: plain.seconds },
      host: { drover: drover.peakMb },
      slave: { drover: slaveMb, plain: plain.peakMb },
      added: { drover: sizeMb(ours) - before.drover, plain: sizeMb(theirs) - before.plain },
    };
  };
  try {
    await runScript(
      slave,
      `docker volume create -d rexray -o size=${Math.ceil((totalMb * 1.3) / 1024)} ${volume}
docker run -d --name ${volume} --network none -v ${volume}:/data --entrypoint sleep "$(docker inspect -f '{{.Image}}' volumes)" 3600`,
      timeoutMs,
    );
    await write(totalMb, fileKb.large, 1);
    const first = await both(true);
    await write(changedMb, fileKb.large, 2);
    const second = await both(false);
    await write(changedMb, fileKb.large, 4);
    const writer = "while [ ! -e stop ]; do date >clock; sleep 0.5; done; rm stop clock";
    await runScript(slave, `docker exec -d -w /data ${volume} sh -c '${writer}'`, timeoutMs);
    const busy = await both(false);
    await runScript(slave, `touch ${data}/stop; while [ -e ${data}/stop ]; do sleep 0.2; done`, timeoutMs);
    await write(totalMb, fileKb.small, 3, "clear");
    const many = await both(true);
    const count = (kb: number) => `${Math.ceil((totalMb * 1024) / kb)} files`;
    const memory = (where: "host" | "slave"): Measured[] => [
      { what: `peak memory on the ${where}, ${count(fileKb.large)}`, unit: "MB", ...first[where] },
      {
        what: `peak memory on the ${where}, ${count(fileKb.small)}`,
        unit: "MB",
        ...many[where],
        limit: 1.25 * first[where].drover,
      },
    ];
    const rows: Measured[] = [
      { what: `first backup of ${totalMb} MB`, unit: "s", ...first.seconds, limit: 1.5 * first.seconds.plain },
      { what: `second backup, ${changedMb} MB changed`, unit: "s", ...second.seconds, limit: first.seconds.drover / 4 },
      { what: "added by the second backup", unit: "MB", ...second.added, limit: 3 * changedMb },
      { what: "the same during writes, from a snapshot", unit: "s", ...busy.seconds },
      { what: `first backup, ${count(fileKb.small)}`, unit: "s", ...many.seconds },
      ...memory("host"),
      ...memory("slave"),
    ];
    process.stdout.write(`${computer()}\nplain: ${execFileSync("restic", ["version"])}${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    rmSync(work, { recursive: true });
    await runScript(slave, `docker rm -f ${volume} || true; docker volume rm -f ${volume}`, timeoutMs);
  }
}
