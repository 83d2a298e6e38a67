import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { knownHosts } from "../../components/machines/ssh-options";
import type { SavedState } from "../../operations/backup/contents";
import { readIfExists, replaceFile } from "../host/files";
import { passphraseFile, root } from "../host/paths";
import { createEmptyStack, importState, type State } from "../pulumi/deployment";
import { loadStack } from "../pulumi/load-stack";
import { companionSuffix } from "../pulumi/shared-records";
import { configFile, listStacks, withoutEncryptionSalt } from "../pulumi/stack";
import { say } from "../terminal/progress";

const untouched = "Nothing was changed.";

/** Makes the backup's passphrase the project's. One passphrase encrypts all stacks of a project. */
function adoptPassphrase(passphrase: string, otherStacks: readonly string[]): void {
  const { PULUMI_CONFIG_PASSPHRASE: variable, PULUMI_CONFIG_PASSPHRASE_FILE: file } = process.env;
  const isOwnFile = variable === undefined && (file === undefined || file === passphraseFile);
  const current = variable ?? readIfExists(file ?? passphraseFile)?.trim();
  if (current === passphrase) return;
  if (!isOwnFile) {
    const name = variable === undefined ? "PULUMI_CONFIG_PASSPHRASE_FILE" : "PULUMI_CONFIG_PASSPHRASE";
    throw new Error(
      `${name} is not the passphrase of the saved state. Unset it: the backup has the right one. ${untouched}`,
    );
  }
  if (otherStacks.length > 0) {
    throw new Error(
      `the saved state uses a different passphrase from ${otherStacks.join(", ")} in this project. Run the command in a fresh copy of the project. ${untouched}`,
    );
  }
  // Environment files can have secrets that only the former passphrase opens.
  if (current !== undefined) replaceFile(`${passphraseFile}.${Date.now()}.old`, current);
  replaceFile(passphraseFile, passphrase);
}

/** The saved file matches the state, so the next update changes nothing by surprise. A different file is set aside. */
function writeEnvironmentFile(stack: string, saved: string): void {
  const file = configFile(stack);
  const current = readIfExists(file);
  if (current !== undefined && withoutEncryptionSalt(current) !== withoutEncryptionSalt(saved)) {
    let copy = `${file}.before-recover`;
    for (let number = 2; existsSync(copy); number++) copy = `${file}.before-recover-${number}`;
    replaceFile(copy, current);
    say(`${stack}: ${relative(root, file)} differs from the saved file, and was kept as ${relative(root, copy)}`);
  }
  replaceFile(file, saved);
}

/**
 * Installs a saved state, with its passphrase, environment file and SSH keys. The import comes last, so an interrupted
 * call can be repeated.
 * @throws Error, before any change, when the project already has a state of that stack
 */
export async function recoverState(stack: string, saved: SavedState): Promise<State> {
  const stacks = (await listStacks()).filter(({ name }) => !name.endsWith(companionSuffix));
  const existing = stacks.find(({ name }) => name === stack);
  if (existing?.resourceCount) {
    throw new Error(
      `this project already has a state of ${stack}, with ${existing.resourceCount} resources. To use the saved one instead, run the command in a fresh copy of the project. ${untouched}`,
    );
  }
  const others = stacks.filter((other) => other !== existing).map(({ name }) => name);
  if (saved.passphrase !== undefined) adoptPassphrase(saved.passphrase, others);
  writeEnvironmentFile(stack, saved.environmentFile);
  if (saved.knownHosts !== "") replaceFile(join(root, knownHosts(stack)), saved.knownHosts);
  if (!existing) await createEmptyStack(stack);
  await importState(stack, JSON.parse(saved.deployment) as State);
  return (await loadStack(stack)) ?? {};
}
