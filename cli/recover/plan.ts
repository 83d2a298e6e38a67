import { join } from "node:path";
import type { Backup, Contents, SavedState } from "@drover/lib/backup/contents";
import { describeContents } from "@drover/lib/backup/summary";
import { knownHosts } from "../../components/machines/ssh-options";
import { version } from "../../package.json";
import { isInProject, pathOnHost } from "../backup/project-files";
import { readIfExists } from "../host/files";
import { root } from "../host/paths";
import { currentBackend, displayUrl } from "../pulumi/backend";
import { summarize } from "../pulumi/recovery";
import type { State } from "../pulumi/state";
import { findCluster, type Presence } from "./cluster";
import { describesCluster, identityOf, type Journal, parseJournal, readJournal, steps } from "./journal";
import { type FileStep, planFiles, withinProject } from "./project";
import { type FoundState, findState } from "./state";

export type BackupWithState = Backup & Contents & { state: SavedState };

/** Everything that a recovery will do. Computing it changes nothing. */
export interface RecoveryPlan {
  stack: string;
  backup: BackupWithState;
  found: FoundState;
  files: FileStep[];
  journal?: Journal;
  /** The cluster and its newest state. Absent when an interrupted rebuild continues. */
  former?: { presence: Presence; state: State };
  /** Whether the cluster is created, or its interrupted creation or restore continues. */
  rebuilds: boolean;
}

export interface PlanOptions {
  /** True if the user states that the cluster is lost, and false if it must not be rebuilt. */
  rebuild?: boolean;
  yes?: boolean;
  /** The id that the user has chosen. */
  backup?: string;
}

/** The newest backup of a failing cluster is the most likely one to lack a volume. */
function assertComplete({ manifest }: BackupWithState): void {
  if (manifest.notSaved.length === 0) return;
  const lines = [
    `backup ${manifest.id} lacks data, which would start empty. Nothing was changed.`,
    ...manifest.notSaved.map(({ what, why }) => `  ${what}: ${why}`),
    `Choose an earlier one from \`drover backups\` with --backup, or accept this one with --backup ${manifest.id}`,
  ];
  throw new Error(lines.join("\n"));
}

export async function planRecovery(
  stack: string,
  backup: BackupWithState,
  options: PlanOptions,
): Promise<RecoveryPlan> {
  const { rebuild } = options;
  const { state: saved, manifest } = backup;
  const found = await findState(stack, saved);
  const { live, records, backendError } = found;
  if (backendError !== undefined && currentBackend().source === "PULUMI_BACKEND_URL") {
    throw new Error(`cannot read the backend in PULUMI_BACKEND_URL. Nothing was changed.\n${backendError}`);
  }
  const journal = parseJournal(records.recover) ?? readJournal(stack);
  if (journal && journal.next !== "done") {
    if (journal.backup !== manifest.id || backendError !== undefined) {
      throw new Error(
        `the recovery of ${stack} from backup ${journal.backup} is unfinished. Nothing was changed.\n${backendError ?? `Finish it with --backup ${journal.backup}, or abandon it with: drover down ${stack}`}`,
      );
    }
    // The user may have edited or removed files to make the rebuild succeed.
    const files = planFiles(stack, saved, false).filter(({ action }) => action === "create");
    return {
      stack,
      backup,
      found,
      files: rebuild === false ? withinProject(files) : files,
      journal,
      rebuilds: rebuild !== false,
    };
  }

  // A state without a cluster does not show that the backup's cluster is gone.
  const state = describesCluster(live) ? live : await found.saved();
  const shared = Object.entries(records).flatMap(([key, line]) => (key.startsWith("host-key:") ? line : []));
  const seen = await findCluster(stack, state, {
    knownHosts: [saved.knownHosts, ...shared, readIfExists(join(root, knownHosts(stack))) ?? ""].join("\n"),
    engine: saved.project?.engine,
  });
  // The backup says nothing about where another cluster of this name runs, and is no reason to give that one up.
  const isOther = identityOf(state) !== identityOf(JSON.parse(saved.deployment));
  const why = "the state is of another cluster than the backup, and that cluster may run elsewhere";
  const presence: Presence = isOther && seen.is !== "running" ? { is: "damaged", why } : seen;
  if (presence.is === "running" && presence.id !== manifest.cluster && journal?.backup !== manifest.id) {
    throw new Error(
      `${stack} is running, but is not the cluster in backup ${manifest.id}. Nothing was changed.\nTo operate it, choose one of its own backups with --backup. To fill it from this backup, use \`drover restore\`.`,
    );
  }
  if (presence.is === "running" && live && state !== live) {
    throw new Error(
      `${stack} is running, and this project already has a state of ${stack} with other resources. Nothing was changed. Run the command in an empty folder.`,
    );
  }
  const rebuilds = presence.is === "gone" ? rebuild !== false : presence.is === "unreachable" && rebuild === true;
  // An imported state needs the file that matches it. A project that has the passphrase may have been edited for a rebuild.
  const prefersSaved = !live && backendError === undefined && (!rebuilds || found.passphrase !== undefined);
  const all = planFiles(stack, saved, prefersSaved);
  const files = rebuilds || options.yes ? all : withinProject(all);
  if (rebuilds && options.backup === undefined) assertComplete(backup);
  return { stack, backup, found, files, journal, former: { presence, state }, rebuilds };
}

function describeFiles({ files, backup }: RecoveryPlan): string[] {
  const paths = (action: FileStep["action"]) => files.flatMap((file) => (file.action === action ? file.path : []));
  const outside = paths("create").filter((path) => !isInProject(pathOnHost(path)));
  const lists = {
    write: paths("create").filter((path) => !outside.includes(path)),
    "write outside the project": outside,
    "write to .drover/recovered, or with --yes to their place:": paths("offer"),
    "replace, and keep a copy of": paths("replace"),
    "keep the differing": paths("keep"),
  };
  const lines = Object.entries(lists).flatMap(([what, list]) =>
    list.length > 0 ? `${what} ${summarize(list, list === outside ? Infinity : 8)}` : [],
  );
  const older = "this backup has only the environment's file; copy the files that it names into this folder";
  return [...(lines.length > 0 ? lines : ["nothing is missing"]), ...(backup.state.project ? [] : [older])];
}

function describeState({ found, backup, rebuilds, former }: RecoveryPlan): string[] {
  const where = displayUrl(found.backend);
  const passphrase = found.passphrase === undefined ? [] : ["recover its passphrase"];
  if (found.backendError !== undefined) {
    const instead = rebuilds ? "keep the new cluster's state in this project instead" : "leave the state there";
    return [`cannot read ${where}: ${found.backendError}`, instead, ...passphrase];
  }
  if (rebuilds && former) return [`record the new cluster in ${where}, instead of the lost one`, ...passphrase];
  const what = found.live || !former ? "keep the state in" : `import the state of ${backup.state.savedAt} into`;
  return [`${what} ${where}`, ...passphrase];
}

function describeCluster({ former, journal, rebuilds }: RecoveryPlan): string[] {
  const work = {
    rebuild: "create it, without starting its apps and jobs",
    restore: "restore its volumes, then its apps and jobs",
    verify: "verify it",
  };
  const remaining = rebuilds ? Object.values(work).slice(former ? 0 : steps.indexOf(journal?.next ?? "rebuild")) : [];
  if (!former) return ["its recovery was interrupted", ...remaining];
  const { presence } = former;
  const found = "why" in presence ? `it is ${presence.is}: ${presence.why}` : `it is ${presence.is}`;
  const remains = rebuilds && presence.is === "unreachable" ? ["whatever is left of it is not deleted"] : [];
  return [found, ...remains, ...(rebuilds ? remaining : ["leave it unchanged"])];
}

export function renderPlan(plan: RecoveryPlan): string {
  const { stack, backup, rebuilds } = plan;
  const release = backup.state.project?.release ?? version;
  const section = (title: string, lines: readonly string[]) => [`${title}:`, ...lines.map((line) => `  ${line}`)];
  const lines = [
    `Recover ${stack} from backup ${backup.manifest.id} of ${backup.manifest.createdAt}`,
    ...section("Files", describeFiles(plan)),
    ...section("State", describeState(plan)),
    ...section("Cluster", describeCluster(plan)),
    ...(rebuilds ? describeContents(backup) : []),
    ...(release === version ? [] : [`The cluster ran Drover ${release}, and ${version} is installed.`]),
  ];
  // The plan quotes a backup's text, which must not send escape sequences to the terminal.
  return `${lines.join("\n").replace(/[^\P{Cc}\n]/gu, "?")}\n`;
}
