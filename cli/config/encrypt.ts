import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { getIn } from "../../stacks/file/edit";
import { encrypt, newSalt } from "../../stacks/state-key";
import { withTemporaryFolder } from "../host/files";
import { binDir } from "../host/paths";
import { currentBackend, isBackendShared } from "../pulumi/backend";
import { hasCheckpoint, readCheckpoint } from "../pulumi/checkpoint";
import { tryExportState } from "../pulumi/deployment";
import { createStack } from "../pulumi/load-stack";
import { pulumi, stackExists } from "../pulumi/stack";
import type { State } from "../pulumi/state";
import { setUpPulumi } from "../setup";
import { state } from "../steps/state";
import { say } from "../terminal/progress";
import { type Encryption, encryptionIn, fileKey, pulumiContext, saltOf } from "./decrypt";

export interface Encrypted {
  /** The top-level keys that the file must have. */
  encryption: Encryption;
  ciphertexts: string[];
}

/**
 * Encrypts values as `pulumi config set --secret` does. With a passphrase, that needs neither Pulumi nor the stack.
 * @param hasSecrets whether the file has other secrets, which tie it to its salt
 * @throws Error if the environment uses another passphrase than this project
 */
export async function encryptSettings(
  stack: string,
  text: string,
  values: readonly string[],
  hasSecrets: boolean,
): Promise<Encrypted> {
  const encryption = encryptionIn(text);
  const salt = await saltFor(stack, encryption, hasSecrets);
  if (salt === undefined) return encryptWithPulumi(stack, encryption, values);
  const key = fileKey(stack, salt);
  return { encryption: { encryptionsalt: salt }, ciphertexts: values.map((value) => encrypt(value, key)) };
}

/** Undefined if a cloud's key service or Pulumi Cloud encrypts the secrets. */
async function saltFor(stack: string, encryption: Encryption, hasSecrets: boolean): Promise<string | undefined> {
  const salt = saltOf(encryption);
  if (salt !== undefined && (hasSecrets || isOurs(stack, salt))) return salt;
  const { secretsprovider = "passphrase" } = encryption;
  if (secretsprovider !== "passphrase" || (!salt && currentBackend().url.startsWith("http"))) return undefined;
  // A new salt would accept any passphrase, also one that the cluster's other operators do not have.
  const provider = (await recordedState(stack))?.deployment?.secrets_providers;
  if (provider) return provider.type === "passphrase" ? provider.state?.salt : undefined;
  if (salt) {
    say(
      `warning: this project's passphrase does not open the encryptionsalt of ${stack}, so it is replaced. If the cluster exists elsewhere, revert the file and get that project's passphrase first`,
    );
  }
  await state.apply(() => {});
  return newSalt(pulumiContext());
}

function isOurs(stack: string, salt: string): boolean {
  try {
    return fileKey(stack, salt).length > 0;
  } catch {
    return false;
  }
}

async function recordedState(stack: string): Promise<State | undefined> {
  const options = { encrypted: true };
  const found = await readCheckpoint(stack, options);
  if (found || hasCheckpoint(stack) === false || (!isBackendShared() && !existsSync(binDir))) return found;
  await setUpPulumi();
  return tryExportState(stack, options);
}

export async function encryptWithPulumi(
  stack: string,
  encryption: Encryption,
  values: readonly string[],
): Promise<Encrypted> {
  await setUpPulumi();
  if (!(await stackExists(stack))) await createStack(stack);
  // Pulumi edits a scratch file, because it would reformat the user's.
  return withTemporaryFolder("config", async (folder) => {
    const file = join(folder, "secret.yaml");
    writeFileSync(file, stringify({ ...encryption, config: {} }));
    const ciphertexts: string[] = [];
    for (const value of values) {
      // Pulumi drops one line break from the end of its input.
      const input = `${value}\n`;
      await pulumi(["config", "set", "--secret", "drover:secret", "--config-file", file, "-s", stack], { input });
      ciphertexts.push(String(getIn(readFileSync(file, "utf8"), ["config", "drover:secret", "secure"])));
    }
    return { encryption: encryptionIn(readFileSync(file, "utf8")), ciphertexts };
  });
}
