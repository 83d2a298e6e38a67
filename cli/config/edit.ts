import { readFileSync, realpathSync, statSync } from "node:fs";
import { getIn, setIn, valueIn } from "../../stacks/file/edit";
import { formatKey, type Key } from "../../stacks/file/keys";
import { readStackFile } from "../../stacks/file/read";
import { isEncrypted, mapSecrets, structured, withSetting, writtenSetting } from "../../stacks/file/setting";
import { writeAtomically } from "../compile/stamp";
import { exclusively } from "../host/mutex";
import { configFile } from "../pulumi/stack";
import { say } from "../terminal/progress";
import { checkEdit } from "./check";
import { decryptSetting } from "./decrypt";
import { encryptSettings } from "./encrypt";

export interface Change {
  path: Key;
  /** Undefined removes the setting. */
  value?: unknown;
  /** Whether to encrypt the value, which must be a text. */
  secret?: boolean;
}

export const environmentText = (stack: string): string => readFileSync(configFile(stack), "utf8");

/** A setting of the environment's file with its secrets decrypted; undefined if the file does not have it. */
export function readSetting(stack: string, key: Key, text: string = environmentText(stack)): unknown {
  const [first, ...below] = key;
  const decrypt = (value: unknown) => mapSecrets(value, (ciphertext) => decryptSetting(stack, text, ciphertext));
  const top = writtenSetting(text, [first]);
  try {
    return isEncrypted(top) && below.length > 0
      ? valueIn(structured(decrypt(top)), below)
      : decrypt(valueIn(top, below));
  } catch (error) {
    throw new Error(`cannot read ${formatKey(key)}: ${(error as Error).message}`);
  }
}

/**
 * Changes settings in an environment's file, all or none. Every other byte of the file stays as it is.
 * @param check false accepts an invalid result
 * @returns the problems that the file still has, such as required settings that are not set yet
 * @throws Error if a change is invalid
 */
export function editSettings(stack: string, changes: readonly Change[], { check = true } = {}): Promise<string[]> {
  const file = realpathSync(configFile(stack));
  return exclusively(file, say, async () => {
    const before = environmentText(stack);
    readStackFile(stack, before);
    const secrets = changes.filter(({ secret }) => secret);
    const values = secrets.map(({ value }) => String(value));
    const withSecrets = (text: string, ciphertexts: readonly string[]) =>
      changes.reduce((edited, change) => {
        const secure = ciphertexts[secrets.indexOf(change)];
        return withSetting(stack, edited, change.path, change.secret ? { secure } : change.value);
      }, text);
    // The check comes first, because encrypting can create a passphrase or a stack.
    const placeholders = new Map(values.map((value, index) => [`new secret ${index}`, value]));
    const draft = withSecrets(before, [...placeholders.keys()]);
    const problems = checkEdit(stack, { before, after: draft, changes, placeholders, isForced: !check });
    let text = draft;
    if (secrets.length > 0) {
      const hasSecrets = JSON.stringify(getIn(before, ["config"])).includes('{"secure":');
      const { encryption, ciphertexts } = await encryptSettings(stack, before, values, hasSecrets);
      const header = Object.entries(encryption);
      text = header.reduce((edited, [key, value]) => setIn(edited, [key], value), withSecrets(before, ciphertexts));
    }
    if (text !== before) writeAtomically(file, text, statSync(file).mode);
    return problems;
  });
}
