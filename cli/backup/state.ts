import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import type { SavedState } from "@drover/lib/backup/contents";
import { readStateCopy, writeStateCopy } from "@drover/lib/backup/state-copy";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { cloudFacts } from "../../stacks/clouds";
import { stackFile } from "../../stacks/configuration-error";
import type { Environment } from "../../stacks/environment";
import { repositoryFolder } from "../../stacks/settings/backup";
import { coreTargets } from "../cluster/ssh-targets";
import { readIfExists } from "../host/files";
import { exportState } from "../pulumi/deployment";
import { pulumiEnv } from "../pulumi/pulumi-env";
import { configFile, outputs, stackEnvironment } from "../pulumi/stack";
import type { State } from "../pulumi/state";
import { rotationIn } from "../rotation/progress";
import { say } from "../terminal/progress";
import { collectProject } from "./project-files";

/** Pulumi prefers the variable to the file, and trims the file's text. */
function currentPassphrase(): string | undefined {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file } = { ...process.env, ...pulumiEnv() };
  return given ?? (file ? readFileSync(file, "utf8").trim() : undefined);
}

type Files = Pick<SavedState, "environmentFile" | "project">;

/** A checkout that lacks a rotation cannot operate the cluster, so the cluster's own copy of the files stays. */
async function collectFiles(stack: string, state: State, core: readonly SshTarget[]): Promise<Files> {
  if (stackEnvironment(stack).rotation < (rotationIn(state)?.step ?? 0)) {
    const copy = await readStateCopy(core).catch(() => undefined);
    const result = copy ? "so backups keep their copy of it" : "so this backup's copy is outdated";
    say(`${stack}: warning: ${stackFile(stack)} is older than the cluster, ${result}. Pull it.`);
    if (copy) return { environmentFile: copy.environmentFile, project: copy.project };
  }
  return { environmentFile: readFileSync(configFile(stack), "utf8"), project: await collectProject(stack) };
}

/** What a new host needs to operate the cluster. */
export async function collectState(stack: string, core: readonly SshTarget[]): Promise<SavedState> {
  const savedAt = new Date().toISOString();
  const exported = await exportState(stack, { encrypted: true });
  const knownHostsFile = core[0]?.knownHostsFile;
  return {
    savedAt,
    ...(await collectFiles(stack, exported, core)),
    deployment: JSON.stringify(exported),
    passphrase: exported.deployment?.secrets_providers?.type === "passphrase" ? currentPassphrase() : undefined,
    knownHosts: (knownHostsFile && readIfExists(knownHostsFile)) ?? "",
  };
}

/** Creates a repository folder on the host before Docker mounts it. Docker would create it as root. */
export async function createRepositoryFolder(environment: Environment): Promise<void> {
  const folder = repositoryFolder(environment.backup);
  if (folder && cloudFacts(environment).isSingleHost) await mkdir(folder, { recursive: true, mode: 0o700 });
}

/**
 * Gives the cluster's backup service the state after an update. A failure is only a warning, because the update itself
 * is done.
 */
export async function handOverState({ name, backup }: Environment): Promise<void> {
  if (!backup) return;
  try {
    const values = await outputs(name);
    if (!values.ssh) return;
    const core = coreTargets(name, values);
    const failures = await writeStateCopy(core, await collectState(name, core));
    if (failures.length === core.length) throw new Error(failures.join("; "));
  } catch (error) {
    say(`${name}: warning: scheduled backups lack the current Pulumi state: ${(error as Error).message}`);
    say(`${name}: to include the state in backups, run: drover up ${name}`);
  }
}
