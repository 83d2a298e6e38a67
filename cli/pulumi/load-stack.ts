import { existsSync } from "node:fs";
import { join } from "node:path";
import { keyFile } from "../../components/machines/ssh-options";
import { mainSettings } from "../../stacks/cluster-resources";
import { replaceFile } from "../host/files";
import { passphraseFile, root } from "../host/paths";
import { say } from "../terminal/progress";
import { currentBackend, displayUrl, isBackendShared, writeProjectSetting } from "./backend";
import { tryExportState } from "./deployment";
import { pulumiEnv } from "./pulumi-env";
import { syncRecords } from "./shared-records";
import { dropEncryptionSalt, pulumi, useSettings } from "./stack";
import { outputsIn, resourcesIn, type State } from "./state";

/** Writes the cluster's SSH key to the file that OpenSSH reads. @returns its path */
export function writeSshKey(stack: string, privateKey: string): string {
  const file = join(root, keyFile(stack));
  replaceFile(file, privateKey);
  return file;
}

/**
 * Reads a stack for a command that changes it, and provides the SSH key and host keys, which a fresh checkout lacks.
 * @returns undefined when the stack does not exist
 */
export async function loadStack(stack: string): Promise<State | undefined> {
  const [state] = await Promise.all([tryExportState(stack), syncRecords(stack)]);
  useSettings(stack, mainSettings(resourcesIn(state ?? {})));
  const key = state && outputsIn(state).ssh?.privateKey;
  // The program keeps the file current, also during a rotation. On a shared backend it may have run elsewhere.
  if (key && (isBackendShared() || !existsSync(join(root, keyFile(stack))))) writeSshKey(stack, key);
  return state;
}

/** Creates a stack that does not exist, and says where if that is outside the project. */
export async function createStack(stack: string): Promise<void> {
  dropEncryptionSalt(stack);
  await pulumi(["stack", "init", stack]);
  if (!isBackendShared()) return;
  const { url, source } = currentBackend();
  say(`${stack}: the state is stored in ${displayUrl(url)} (${source})`);
  // After a login to another backend, `up` would otherwise find no stack and create the cluster again.
  if (source === "pulumi login") writeProjectSetting(["backend", "url"], url.replace(/^(\w+:\/\/[^:/@]*):.*@/, "$1@"));
  await syncRecords(stack, { claim: true });
  say(`${stack}: commit Pulumi.yaml, which identifies this project in the backend`);
  if (pulumiEnv().PULUMI_CONFIG_PASSPHRASE_FILE === passphraseFile && !url.startsWith("http")) {
    say(
      `${stack}: warning: its passphrase exists only in ${passphraseFile}. Keep a copy: the state is unreadable without it.`,
    );
  }
}

/** Undoes {@link createStack} after a first update that created nothing. In a shared backend, the name stays claimed. */
export async function removeUnusedStack(stack: string): Promise<void> {
  if (isBackendShared()) return;
  await pulumi(["stack", "rm", "--yes", "--force", "--preserve-config", stack]).then(
    () => dropEncryptionSalt(stack),
    () => {},
  );
}
