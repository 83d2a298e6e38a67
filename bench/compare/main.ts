import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ExecError, exec } from "../../cli/host/exec";
import { withTemporaryFolder } from "../../cli/host/files";
import { root, stateDir } from "../../cli/host/paths";
import { ensureBaseImage } from "../../cli/images/base-image";
import { setUpTools } from "../../cli/setup";
import { say } from "../../cli/terminal/progress";
import { docker, dockerObjectsOf } from "../../test/cluster/support/engine";
import { Checkout } from "../../test/upgrade/support/checkout";
import { forgetImages } from "../cold-start";
import { computer } from "../computer";
import { seconds } from "../timing";
import { measureLifeCycle, stack, type Turn } from "./life-cycle";
import { comparison, formatFigure, type Group, groups, type RowName, rows, type Side, selectRows } from "./rows";

const defaultBaseline = "b46b9ed6";

type Version = Side & { commit: string };

const measurements: Record<Group, (turn: Turn) => Promise<void>> = {
  cluster: measureLifeCycle,
  async unit({ checkout, record }) {
    // Compiles the command.
    await checkout.run("./drover", ["--version"]);
    record("unit", await seconds(() => checkout.npm("test:unit")));
  },
  async test({ checkout, record }) {
    await checkout.npm("setup");
    record("test", await seconds(() => checkout.npm("test")));
  },
  async images({ checkout, record }) {
    // Runs set-up's other steps, which are not measured, and builds no image.
    await checkout.run("./drover", ["preview", "local"]);
    await forgetImages();
    await ensureBaseImage(say);
    record("images", await seconds(() => checkout.run("./drover", ["setup", "--for", "local"])));
  },
};

/**
 * Measures two versions of Drover in turns, each time in a fresh checkout. A failure costs only its own turn.
 * @param args `[<baseline> [<candidate>]] [--rows <names>] [--rounds <count>]`
 */
export async function compare(args: readonly string[]): Promise<number> {
  const { baseline, candidate, selected, rounds } = parseCommandLine(args);
  const versions = [await versionOf(baseline), await versionOf(candidate)] as const;
  const wanted = groups.filter((group) => selected.some((row) => rows[row].group === group));
  await checkHost(wanted);

  const signal = interruption();
  for (const group of wanted) {
    for (let round = 1; round <= rounds; round++) {
      for (const version of versions) {
        if (signal.aborted) break;
        say(`bench: ${group}, round ${round} of ${rounds}, ${version.name}`);
        await takeTurn(version, group, selected, signal).catch((error: Error) => {
          if (!signal.aborted) reportFailure(version, group, error);
        });
      }
    }
  }
  const { table, isMet } = comparison(selected, versions, rounds);
  process.stdout.write(`\n${computer()}, ${rounds === 1 ? "one round" : `medians of ${rounds} rounds`}\n\n${table}`);
  return isMet ? 0 : 1;
}

function parseCommandLine(args: readonly string[]) {
  const options = { rows: { type: "string" }, rounds: { type: "string", default: "1" } } as const;
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
  const [baseline = defaultBaseline, candidate, ...surplus] = positionals;
  if (surplus.length > 0) throw new Error("compare takes at most two commits, and runs without other benchmarks");
  if (!/^[1-9]\d*$/.test(values.rounds)) throw new Error("--rounds must be a whole number from 1");
  return { baseline, candidate, selected: selectRows(values.rows), rounds: Number(values.rounds) };
}

async function git(args: readonly string[], env?: Record<string, string>): Promise<string> {
  return (await exec("git", args, { cwd: root, env, timeoutMs: 60_000 })).trim();
}

/** @param revision default: the working tree */
async function versionOf(revision?: string): Promise<Version> {
  if (revision === undefined) return { name: "working tree", commit: await snapshotWorkingTree(), figures: {} };
  const commit = await git(["rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`]).catch(() => {
    throw new Error(`there is no commit ${revision}. In a shallow clone, run: git fetch --unshallow`);
  });
  return { name: revision, commit, figures: {} };
}

/** A commit on no branch, so that edits during the run have no effect. The user's index stays as it is. */
function snapshotWorkingTree(): Promise<string> {
  return withTemporaryFolder("index", async (folder) => {
    const env = { GIT_INDEX_FILE: join(folder, "index") };
    await git(["read-tree", "HEAD"], env);
    await git(["add", "--all"], env);
    const tree = await git(["write-tree"], env);
    const author = ["-c", "user.name=drover bench", "-c", "user.email=bench@drover.invalid"];
    return git([...author, "commit-tree", "--no-gpg-sign", "-p", "HEAD", "-m", "Working tree", tree]);
  });
}

/** Rejects a run at its start that would fail later, or harm another cluster. */
async function checkHost(wanted: readonly Group[]): Promise<void> {
  await setUpTools();
  const existing = wanted.includes("cluster") ? await dockerObjectsOf(stack) : [];
  if (existing.length > 0) {
    throw new Error(`a cluster named ${stack} already exists: ${existing.join(", ")}. Remove these objects first.`);
  }
  const others = await clustersOnHost();
  if (wanted.includes("images")) assertNoClusters(others);
  if (others.length > 0) say(`bench: warning: the host is not idle, because it has the cluster ${others.join(", ")}`);
}

async function clustersOnHost(): Promise<string[]> {
  const names = await docker("ps", "--all", "--filter", "label=drover.stack", "--format", '{{.Label "drover.stack"}}');
  return [...new Set(names.split("\n").filter(Boolean))];
}

function assertNoClusters(clusters: readonly string[]): void {
  if (clusters.length === 0) return;
  throw new Error(
    `the row "images" deletes Drover's images, which the cluster ${clusters.join(", ")} uses.\nDestroy it, or select the other rows: --rows cluster,unit,test`,
  );
}

/** Keeps this process alive after Ctrl-C, so that it can clean up. */
function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => controller.abort());
  // A closed terminal must not end the clean-up either.
  process.stderr.on("error", () => {});
  controller.signal.addEventListener("abort", () => say("bench: interrupted, cleaning up"));
  return controller.signal;
}

async function takeTurn(version: Version, group: Group, selected: readonly RowName[], signal: AbortSignal) {
  // A cluster may have been created since the start.
  if (group === "images") assertNoClusters(await clustersOnHost());
  const checkout = await Checkout.fresh(version.commit);
  const stop = () => void checkout.stop();
  signal.addEventListener("abort", stop);
  const record = (row: RowName, figure: number) => {
    version.figures[row] = [...(version.figures[row] ?? []), figure];
    say(`bench: ${version.name}: ${rows[row].what}: ${formatFigure(row, figure)}`);
  };
  try {
    signal.throwIfAborted();
    await measurements[group]({ checkout, wants: (row) => selected.includes(row), record, signal });
  } finally {
    signal.removeEventListener("abort", stop);
    await cleanUp(checkout).catch((error: Error) => say(`bench: cannot clean up ${checkout.folder}: ${error.message}`));
  }
}

async function cleanUp(checkout: Checkout): Promise<void> {
  await checkout.stop();
  await checkout.removeClusters();
  await checkout.remove();
}

function reportFailure({ name, commit }: Version, group: Group, error: Error): void {
  say(`bench: ${group} failed for ${name}: ${error.message}`);
  if (!(error instanceof ExecError)) return;
  const log = join(stateDir, `bench-${group}-${commit.slice(0, 8)}.log`);
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  writeFileSync(log, error.output);
  say(`bench: the whole output is in ${log}`);
}
