import { existsSync } from "node:fs";
import { isSealingKey, keyRing, keysIn, sealedText, unseal } from "@drover/lib/sealed-secret";
import { sealingKeyOf } from "@drover/lib/sealing-key";
import { declaredApps } from "../../components/apps/declared-apps";
import { mainResources } from "../../stacks/cluster-resources";
import { stackFile } from "../../stacks/configuration-error";
import { editSettings, readSetting } from "../config/edit";
import { ExecError, exec } from "../host/exec";
import { binDir, root } from "../host/paths";
import { tryExportState } from "../pulumi/deployment";
import { stackEnvironment } from "../pulumi/stack";
import { resourcesIn, revealSecrets, type State } from "../pulumi/state";
import { say } from "../terminal/progress";

// A cluster's sealing key ends with the cluster or with a rotation, but sealed values live on in users' files. So the
// environment file keeps the keys as a secret. No cluster receives them: Drover reseals a value before it sends it.

interface Generation {
  generation?: number;
  caKey: string;
}

function generationsIn(state: State): Generation[] {
  const identity = mainResources(resourcesIn(state)).find(({ type }) => type === "drover:index:Identity");
  const outputs = revealSecrets(identity?.outputs ?? {}) as Partial<Generation> & { generations?: Generation[] };
  return outputs.generations ?? (outputs.caKey ? [{ caKey: outputs.caKey }] : []);
}

/** The key ring of a cluster, from its decrypted state; undefined if it has none yet. */
export function sealingKeysIn(state: State): string | undefined {
  return keyRing(generationsIn(state).map(sealingKeyOf)) || undefined;
}

/** The key that a rotation which has begun will revoke. */
export function oldestSealingKey(state: State): string | undefined {
  const [oldest] = generationsIn(state).sort((a, b) => (a.generation ?? 0) - (b.generation ?? 0));
  return oldest && sealingKeyOf(oldest);
}

/** The key ring of an environment's cluster; undefined if this project has no state of it. */
export async function clusterSealingKeys(stack: string): Promise<string | undefined> {
  const state = existsSync(binDir) ? await tryExportState(stack) : undefined;
  return state && sealingKeysIn(state);
}

/** The keys in `drover:sealingKeys`. @throws Error if they cannot be decrypted */
export function keptSealingKeys(stack: string): string[] {
  return keysIn(String(readSetting(stack, ["sealingKeys"]) ?? "")).filter(isSealingKey);
}

/** Adds key rings to `drover:sealingKeys`, unless it has them. Needs the passphrase, but no cluster and no state. */
export async function keepSealingKeys(stack: string, ...rings: (string | undefined)[]): Promise<void> {
  const keys = rings.flatMap((ring) => keysIn(ring ?? "")).filter(isSealingKey);
  if (keys.length === 0) return;
  const kept = keptSealingKeys(stack);
  if (keys.every((key) => kept.includes(key))) return;
  const value = keyRing([...new Set([...kept, ...keys])]);
  await editSettings(stack, [{ path: ["sealingKeys"], value, secret: true }], { check: false });
  say(
    `${stack}: saved a key in drover:sealingKeys, so that its sealed values keep working. Commit ${stackFile(stack)}`,
  );
}

/**
 * Keeps the keys of a backup that its target lacks. A backup of another environment gives its keys only if the target's
 * declared apps need them. The restore does not depend on this, so a failure is a warning.
 */
export async function keepKeysOfBackup(
  stack: string,
  { manifest, secretsKey = "" }: { manifest: { environment: string }; secretsKey?: string },
  ofTarget = "",
): Promise<void> {
  const missing = keyRing(keysIn(secretsKey).filter((key) => !keysIn(ofTarget).includes(key)));
  try {
    if (manifest.environment === stack) await keepSealingKeys(stack, missing);
    else await keepKeysFor(stack, JSON.stringify(declaredApps(stackEnvironment(stack))), missing);
  } catch (error) {
    say(
      `${stack}: warning: files with sealed values from before the backup may be rejected: ${(error as Error).message}`,
    );
  }
}

/** Keeps those keys of a ring that open one of the sealed values in a text. */
export async function keepKeysFor(stack: string, text: string, ring: string | undefined): Promise<void> {
  const values = text.match(sealedText) ?? [];
  const isUsed = (key: string) => values.some((value) => unseal(key, value) !== undefined);
  await keepSealingKeys(stack, ...keysIn(ring ?? "").filter(isUsed));
}

/** For a removal, which must also work in a read-only checkout. */
export function warnOfLostKey(stack: string): (error: Error) => void {
  return ({ message }) =>
    say(
      `${stack}: warning: sealed values will not open in a new cluster, because their key cannot be saved: ${message}`,
    );
}

/** Before a cluster is destroyed, keeps its key if a file of the project has a value that the API sealed with it. */
export async function keepKeysOfProjectFiles(stack: string, state: State): Promise<void> {
  const ring = sealingKeysIn(state);
  if (!ring) return;
  const skipped = ["node_modules", ".git", ".drover", "dist"].map((name) => `--exclude-dir=${name}`);
  const args = ["-rIhosE", "--devices=skip", ...skipped, "sealed:[A-Za-z0-9_-]+", "."];
  // grep fails when nothing matches, and when a file is unreadable.
  const found = await exec("grep", args, { cwd: root, timeoutMs: 30_000 }).catch((error: Error) =>
    error instanceof ExecError ? error.output : "",
  );
  await keepKeysFor(stack, found, ring).catch(warnOfLostKey(stack));
}

/** Opens a value that the cluster or an earlier one has sealed; undefined if no key fits. */
export async function openSealed(stack: string, sealed: string): Promise<string | undefined> {
  return unseal(keyRing(keptSealingKeys(stack)), sealed) ?? unseal((await clusterSealingKeys(stack)) ?? "", sealed);
}
