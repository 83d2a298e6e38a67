import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { SavedState } from "@drover/lib/backup/contents";
import { knownHosts } from "../../components/machines/ssh-options";
import { ExecError } from "../host/exec";
import { readIfExists, replaceFile, withTemporaryFolder } from "../host/files";
import { backendDir, passphraseFile, root, stateDir } from "../host/paths";
import { absoluteUrl, backendFolder, currentBackend, projectFile, projectName } from "../pulumi/backend";
import { createEmptyStack, importState } from "../pulumi/deployment";
import { companionSuffix, type Records } from "../pulumi/shared-records";
import { pulumi, stackExists } from "../pulumi/stack";
import { resourcesIn, type State, withoutResources } from "../pulumi/state";
import { say } from "../terminal/progress";
import { clusterResources, readJournal } from "./journal";

const untouched = "Nothing was changed.";

/** What a recovery finds before it changes anything. States are decrypted. */
export interface FoundState {
  /** The project's name in the state's URNs. */
  project: string;
  /** The backend that the project uses, or will use. */
  backend: string;
  /** Whether only the backup names that backend. */
  isSavedBackend: boolean;
  /** Why the backend cannot be read. */
  backendError?: string;
  /** The backend's state, unless it has none or an empty one. It is never older than the saved one. */
  live?: State;
  /** The host keys and unfinished operations in a shared backend. */
  records: Records;
  /** Decrypts the saved state. Slow, and needed only without a provisioned live one. */
  saved(): Promise<State>;
  /** The passphrase to adopt; undefined if the present one stays. */
  passphrase?: string;
}

/** Runs Pulumi outside the project, which may not exist yet. */
function inScratchProject(project: string, backend: string, passphrase: string | undefined) {
  const env = passphrase === undefined ? undefined : { PULUMI_CONFIG_PASSPHRASE: passphrase };
  return (args: readonly string[], input?: string): Promise<string> =>
    withTemporaryFolder("recover", (cwd) => {
      writeFileSync(join(cwd, "Pulumi.yaml"), JSON.stringify({ name: project, runtime: "nodejs" }));
      return pulumi(args, { cwd, backend, env, input });
    });
}

function decrypt(stack: string, project: string, { deployment, passphrase }: SavedState): Promise<State> {
  return withTemporaryFolder("recover", async (folder) => {
    const run = inScratchProject(project, `file://${folder}`, passphrase ?? "unused");
    await run(["stack", "init", stack, "--no-select", "--secrets-provider=passphrase"]);
    await run(["stack", "import", "-s", stack], deployment);
    return JSON.parse(await run(["stack", "export", "--show-secrets", "-s", stack]));
  });
}

/** The passphrase that Pulumi would use, and the variable that sets it unless it is the project's own file. */
function presentPassphrase(): { value: string | undefined; variable?: string } {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file = passphraseFile } = process.env;
  if (given !== undefined) return { value: given, variable: "PULUMI_CONFIG_PASSPHRASE" };
  const value = readIfExists(file)?.trim();
  return file === passphraseFile ? { value } : { value, variable: "PULUMI_CONFIG_PASSPHRASE_FILE" };
}

interface Listed {
  name: string;
  resourceCount?: number;
}

async function listIn(project: string, backend: string): Promise<Listed[]> {
  const folder = backendFolder(backend);
  if (folder !== undefined && !existsSync(folder)) return [];
  return JSON.parse(await inScratchProject(project, backend, undefined)(["stack", "ls", "--json"]));
}

/** Pulumi's own line, without the advice that its S3 client appends. */
const reasonOf = ({ message }: Error): string => /^error: (.*?)( Deprecated\.)?$/m.exec(message)?.[1] ?? message;

/** The project's choice of a backend stands. Without one, the backup's applies. */
function chooseBackend(stack: string, saved: SavedState, local: readonly Listed[]): string | undefined {
  const { source } = currentBackend();
  const wanted = saved.project?.backend;
  if (!wanted || source === "PULUMI_BACKEND_URL" || source === "backend.url") return undefined;
  // A rebuild that could not reach the shared backend continues without it.
  if (local.some(({ name }) => name === stack) || readJournal(stack)) return undefined;
  if (local.length === 0) return wanted;
  throw new Error(
    `the state of ${stack} is in a shared backend, and using it would hide ${local.map(({ name }) => name).join(", ")} in this project. Run the command in an empty folder. ${untouched}`,
  );
}

/** Reads a live state with the saved passphrase, or with the present one if it was changed after the backup. */
async function openLive(stack: string, project: string, backend: string, passphrases: readonly (string | undefined)[]) {
  for (const passphrase of new Set(passphrases)) {
    try {
      const run = inScratchProject(project, backend, passphrase);
      return { live: JSON.parse(await run(["stack", "export", "--show-secrets", "-s", stack])) as State, passphrase };
    } catch (error) {
      if (!(error instanceof ExecError && error.output.includes("incorrect passphrase"))) throw error;
    }
  }
  throw new Error(
    `this project already has a state of ${stack}, and the backup's passphrase does not open it. Set PULUMI_CONFIG_PASSPHRASE to its passphrase, or choose a newer backup. ${untouched}`,
  );
}

/** One passphrase encrypts all stacks of a project. @throws Error when the present one must stay */
function assertMayAdopt(otherLocalStacks: readonly string[]): void {
  const { variable } = presentPassphrase();
  if (variable) {
    throw new Error(
      `${variable} is not the passphrase of the saved state. Unset it: the backup has the right one. ${untouched}`,
    );
  }
  if (otherLocalStacks.length === 0) return;
  throw new Error(
    `the saved state uses a different passphrase from ${otherLocalStacks.join(", ")} in this project. Run the command in an empty folder. ${untouched}`,
  );
}

/** Finds the state to continue with, and its passphrase. It changes nothing. */
export async function findState(stack: string, saved: SavedState): Promise<FoundState> {
  const project = resourcesIn(JSON.parse(saved.deployment))[0]?.urn.split("::")[1] ?? projectName();
  if (existsSync(projectFile) && projectName() !== project) {
    throw new Error(
      `the backup is of the Pulumi project ${project}, and this one is ${projectName()}. Run the command in an empty folder. ${untouched}`,
    );
  }
  const isLocal = backendFolder() === backendDir;
  const local = isLocal ? await listIn(project, currentBackend().url) : [];
  const savedBackend = chooseBackend(stack, saved, local);
  const backend = savedBackend ?? currentBackend().url;
  const url = absoluteUrl(backend);
  const listed = isLocal && !savedBackend ? local : await listIn(project, url).catch((error: Error) => error);
  const has = (wanted: string) =>
    Array.isArray(listed) && listed.some((each) => each.name === wanted && each.resourceCount);

  const present = presentPassphrase().value;
  const companion = `${stack}${companionSuffix}`;
  const [{ live, passphrase }, records] = await Promise.all([
    has(stack)
      ? openLive(stack, project, url, [saved.passphrase, present])
      : { live: undefined, passphrase: saved.passphrase },
    has(companion) ? inScratchProject(project, url, undefined)(["stack", "export", "-s", companion]) : "{}",
  ]);
  const adopts = passphrase !== undefined && passphrase !== present;
  if (adopts) assertMayAdopt(local.map(({ name }) => name).filter((name) => name !== stack));
  return {
    project,
    backend,
    isSavedBackend: savedBackend !== undefined,
    backendError: Array.isArray(listed) ? undefined : reasonOf(listed),
    live: resourcesIn(live ?? {}).some(({ type }) => !type.startsWith("pulumi:")) ? live : undefined,
    records: (resourcesIn(JSON.parse(records))[0]?.outputs ?? {}) as Records,
    saved: () => decrypt(stack, project, saved),
    passphrase: adopts ? passphrase : undefined,
  };
}

/** @param keepsFormer environment files can have secrets that only the former passphrase opens */
export function adoptPassphrase(passphrase: string, keepsFormer: boolean): void {
  const former = readIfExists(passphraseFile);
  if (keepsFormer && former !== undefined) replaceFile(`${passphraseFile}.${Date.now()}.old`, former);
  replaceFile(passphraseFile, passphrase);
}

/** Pulumi does not create the folder of a `file://` backend. */
export function createBackendFolder(): void {
  const folder = backendFolder();
  if (folder) mkdirSync(folder, { recursive: true, mode: 0o700 });
}

/** Installs the saved state with its host keys. The import comes last, so an interrupted call can be repeated. */
export async function importSavedState(stack: string, saved: SavedState): Promise<void> {
  if (saved.knownHosts !== "") replaceFile(join(root, knownHosts(stack)), saved.knownHosts);
  if (!(await stackExists(stack))) await createEmptyStack(stack);
  await importState(stack, JSON.parse(saved.deployment) as State);
}

/** The main cluster's resources, and those that cannot exist without them. */
function clusterUrns(state: State): Set<string> {
  const urns = new Set(clusterResources(state).map(({ urn }) => urn));
  // The state lists each resource after those that it refers to.
  for (const { urn, parent = "", provider = "" } of resourcesIn(state)) {
    if (urns.has(parent) || urns.has(provider.slice(0, provider.lastIndexOf("::")))) urns.add(urn);
  }
  return urns;
}

/**
 * Stores a state without its lost cluster, and keeps a copy. The program's own resources stay: a generated password
 * must still fit the restored database.
 * @param encrypted the backend's state, or else the saved one
 */
export async function forgetLostCluster(stack: string, encrypted: State): Promise<void> {
  const copy = join(stateDir, "lost", `${stack}-${Date.now()}.json`);
  replaceFile(copy, JSON.stringify(encrypted));
  const { deployment, ...format } = withoutResources(encrypted, clusterUrns(encrypted));
  const resources = deployment?.resources?.map((resource) =>
    resource.type === "pulumi:pulumi:Stack" ? { ...resource, outputs: {} } : resource,
  );
  if (!(await stackExists(stack))) await createEmptyStack(stack);
  await importState(stack, { ...format, deployment: { ...deployment, resources } });
  say(`${stack}: the state of the lost cluster is kept in ${relative(root, copy)}`);
}
