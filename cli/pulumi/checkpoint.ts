import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { backendFolder, currentBackend, projectName } from "./backend";
import type { State } from "./deployment";
import { decrypt, stateKey } from "./state-key";
import { signatureKey } from "./state-outputs";

// Reads the checkpoint, the file in which a `file://` backend stores a stack's state, without starting Pulumi.
// Any other backend, format or secrets provider is left to Pulumi, and so is reporting errors.

export interface ExportOptions {
  /** Leave secrets encrypted, which needs no passphrase. */
  encrypted?: boolean;
  backend?: string;
}

interface Checkpoint {
  version: number;
  features?: string[];
  /** `pulumi stack import` writes the second spelling. */
  checkpoint: Partial<Record<"latest" | "Latest", State["deployment"]>>;
}

/** Version 4 only adds the list of features. */
const knownVersions = [3, 4];

/** The value of `signatureKey` that marks a secret. */
const secretSignature = "1b47061264138c4ac30d75fd1eb44270";

/** Whether a stack exists; undefined when only Pulumi can tell. */
export function hasCheckpoint(stack: string, backend?: string): boolean | undefined {
  try {
    const file = checkpointFile(stack, backend);
    return file === undefined ? undefined : exists(file);
  } catch {
    return undefined;
  }
}

/** What `pulumi stack export` would print; undefined when only Pulumi can tell. */
export async function readCheckpoint(
  stack: string,
  { encrypted, backend }: ExportOptions = {},
): Promise<State | undefined> {
  try {
    const file = checkpointFile(stack, backend);
    if (file === undefined) return undefined;
    const { checkpoint, ...format } = JSON.parse(readFileSync(file, "utf8")) as Checkpoint;
    const deployment = checkpoint.latest ?? checkpoint.Latest;
    if (!deployment || !knownVersions.includes(format.version)) return undefined;
    if (!encrypted) {
      const provider = deployment.secrets_providers;
      if (provider?.type !== "passphrase" || !provider.state?.salt) return undefined;
      decryptSecrets(deployment, await stateKey(stack, provider.state.salt));
    }
    return { ...format, deployment };
  } catch {
    return undefined;
  }
}

const exists = (file: string): boolean => statSync(file, { throwIfNoEntry: false }) !== undefined;

/** Undefined unless the backend is a directory with one folder for each project, and uncompressed checkpoints. */
function checkpointFile(stack: string, backend: string = currentBackend().url): string | undefined {
  const folder = backendFolder(backend);
  // Other parameters can move the files, and a qualified name can name another project.
  if (folder === undefined || !/^[^?%#]*(\?metadata=skip)?$/.test(backend) || !/^[\w.-]+$/.test(stack))
    return undefined;
  if (readFileSync(join(folder, ".pulumi", "meta.yaml"), "utf8").trim() !== "version: 1") return undefined;
  const file = join(folder, ".pulumi", "stacks", projectName(), `${stack}.json`);
  return exists(`${file}.gz`) ? undefined : file;
}

/** Replaces the `ciphertext` of each secret by its `plaintext`, in place. */
function decryptSecrets(value: unknown, key: Buffer): void {
  if (typeof value !== "object" || value === null) return;
  const fields = value as Record<string, unknown>;
  if (fields[signatureKey] === secretSignature) {
    fields.plaintext = withPlainInnerSecrets(decrypt(String(fields.ciphertext), key));
    delete fields.ciphertext;
  } else for (const each of Object.values(fields)) decryptSecrets(each, key);
}

/** A secret within a secret is not encrypted again: its `ciphertext` is plain text. */
function withPlainInnerSecrets(json: string): string {
  const start = `{"${signatureKey}":"${secretSignature}",`;
  const renamed = json.replaceAll(`${start}"ciphertext":`, `${start}"plaintext":`);
  if (renamed.includes(`${secretSignature}\\`)) throw new Error("secrets are nested more than once");
  return renamed;
}
