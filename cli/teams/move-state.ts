import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { replaceFile } from "../host/files";
import { stateDir } from "../host/paths";
import { absoluteUrl, backendFolder, currentBackend, displayUrl, writeProjectSetting } from "../pulumi/backend";
import { lockHolders } from "../pulumi/backend-lock";
import { createEmptyStack, exportState, importState, tryExportState } from "../pulumi/deployment";
import { describeHolder } from "../pulumi/file-backend";
import { withStackLock } from "../pulumi/lock";
import { companionSuffix, syncRecords } from "../pulumi/shared-records";
import { pulumi } from "../pulumi/stack";
import { resourcesIn, type State } from "../pulumi/state";
import { isOfLostCluster } from "../recover/journal";
import { say } from "../terminal/progress";

/** Where a copy of each moved stack is kept, with its secrets encrypted. */
export const movedStatesDir = join(stateDir, "moved");

/** Importing encrypts secrets again, so states are compared in plain text. */
const haveSameResources = (a: State, b: State): boolean => isDeepStrictEqual(resourcesIn(a), resourcesIn(b));

async function assertUnlocked(stack: string): Promise<void> {
  const holders = await lockHolders(stack);
  if (!holders) return;
  const who = holders.map(describeHolder).join("; ") || "an update";
  throw new Error(`${stack} is locked by ${who}. Wait for it. If it was killed, run \`drover unlock ${stack}\`.`);
}

/** A stack that may be copied. */
interface Prepared {
  stack: string;
  state: State;
  /** The target has the stack already, for example from an interrupted move. */
  exists: boolean;
  /** The target has the state of the lost cluster that `drover recover` has rebuilt as this one. */
  supersedes: boolean;
}

async function prepare(stack: string, target: string): Promise<Prepared> {
  await assertUnlocked(stack);
  const state = await exportState(stack);
  if (state.deployment?.pending_operations?.length) {
    throw new Error(`the last update of ${stack} was interrupted. Run \`drover up ${stack}\` first.`);
  }
  if (state.deployment?.secrets_providers?.type === "service") {
    throw new Error(
      `only Pulumi Cloud can decrypt the secrets of ${stack}. Run \`pulumi stack change-secrets-provider passphrase -s ${stack}\` first.`,
    );
  }
  const there = await tryExportState(stack, { backend: target });
  const supersedes = there !== undefined && isOfLostCluster(stack, there);
  if (supersedes) {
    say(`${stack}: replacing the state of the lost cluster in ${displayUrl(target)}`);
  } else if (there && resourcesIn(there).length > 0 && !haveSameResources(there, state)) {
    throw new Error(`${displayUrl(target)} already has a different stack ${stack}. Use another path in that backend.`);
  }
  return { stack, state, exists: there !== undefined, supersedes };
}

/** Copies and verifies all stacks. On failure it removes the copies, so that no cluster has two states. */
async function copyStacks(stacks: readonly string[], target: string): Promise<void> {
  const prepared = [];
  for (const stack of stacks) prepared.push(await prepare(stack, target));
  const created: string[] = [];
  try {
    for (const { stack, state, exists, supersedes } of prepared) {
      say(`${stack}: copying ${resourcesIn(state).length} resources`);
      if (!exists) {
        await createEmptyStack(stack, target);
        created.push(stack);
      }
      // A lost cluster's host keys and unfinished operations would outrank this project's.
      if (supersedes) await removeCompanion(stack, target);
      if (resourcesIn(state).length > 0) await importState(stack, state, target);
    }
    // Read from both sides again: an update on another host may have run meanwhile.
    for (const stack of stacks) {
      await assertUnlocked(stack);
      const [source, copy] = await Promise.all([exportState(stack), exportState(stack, { backend: target })]);
      if (!haveSameResources(source, copy)) throw new Error(`${stack} changed while it was copied. Try again.`);
    }
  } catch (error) {
    for (const stack of created) {
      await removeStack(stack, target).catch(() => say(`${stack}: warning: its copy remains in ${displayUrl(target)}`));
    }
    throw error;
  }
}

/** Deletes the state only; the resources stay. */
const removeStack = (stack: string, backend: string): Promise<string> =>
  pulumi(["stack", "rm", "--yes", "--force", "--preserve-config", stack], { backend });

async function removeCompanion(stack: string, backend: string): Promise<void> {
  const companion = `${stack}${companionSuffix}`;
  if (await tryExportState(companion, { encrypted: true, backend })) await removeStack(companion, backend);
}

/** Different URLs can name one backend, where removing the originals would delete the only state. */
async function assertDifferentBackend(target: string): Promise<void> {
  const probe = `drover-probe-${randomUUID()}`;
  await createEmptyStack(probe, target);
  const isVisible = await tryExportState(probe, { encrypted: true }).finally(() => removeStack(probe, target));
  if (isVisible) throw new Error(`${displayUrl(target)} is the same backend under another URL.`);
}

async function move(stacks: readonly string[], url: string): Promise<void> {
  const [source, target] = [currentBackend().url, absoluteUrl(url)];
  const folder = backendFolder(target);
  if (folder) mkdirSync(folder, { recursive: true, mode: 0o700 });
  try {
    await assertDifferentBackend(target);
    for (const stack of stacks) await syncRecords(stack);
    await copyStacks(stacks, target);
  } catch (error) {
    throw new Error(`cannot move the state, so it stays in ${displayUrl(source)}:\n${(error as Error).message}`);
  }
  writeProjectSetting(["backend", "url"], url);
  // The variable would override the new setting.
  delete process.env.PULUMI_BACKEND_URL;
  for (const stack of stacks) {
    const encrypted = await exportState(stack, { encrypted: true, backend: source });
    replaceFile(join(movedStatesDir, `${stack}.json`), JSON.stringify(encrypted, null, 2));
    await removeStack(stack, source);
    await syncRecords(stack, { claim: true });
    await removeCompanion(stack, source);
  }
}

/** Moves stacks to another backend, and points Pulumi.yaml at it once every copy is verified. */
export function moveState(stacks: readonly string[], url: string): Promise<void> {
  const locking = ([stack, ...rest]: readonly string[]): Promise<void> =>
    stack === undefined ? move(stacks, url) : withStackLock(stack, () => locking(rest));
  return locking(stacks);
}
