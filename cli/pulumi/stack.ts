import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { announceArgs } from "@drover/lib/pulumi/command";
import type { ClusterSettings } from "../../stacks/cluster-resources";
import type { Environment } from "../../stacks/environment";
import { passphraseAdvice } from "../config/decrypt";
import { environmentIn } from "../config/environment";
import { ExecError, type ExecOptions, exec } from "../host/exec";
import { root } from "../host/paths";
import { hasCheckpoint, readCheckpoint } from "./checkpoint";
import { pulumiEnv, toolPath } from "./pulumi-env";
import { type Outputs, outputsIn } from "./state";

const minuteMs = 60_000;

export interface PulumiOptions extends Partial<Pick<ExecOptions, "input" | "timeoutMs" | "cwd" | "env">> {
  /** Another backend than the project's. */
  backend?: string;
}

/** Runs the Pulumi CLI and returns its standard output. */
export async function pulumi(args: readonly string[], { backend, ...options }: PulumiOptions = {}): Promise<string> {
  const env = {
    ...pulumiEnv(),
    ...announceArgs(args),
    PATH: toolPath(),
    ...(backend && { PULUMI_BACKEND_URL: backend }),
    ...options.env,
  };
  try {
    return await exec("pulumi", [...args, "--non-interactive"], {
      cwd: root,
      timeoutMs: 2 * minuteMs,
      ...options,
      env,
    });
  } catch (error) {
    if (!(error instanceof ExecError && error.output.includes("incorrect passphrase"))) throw error;
    const message = `incorrect passphrase: the secrets of this environment were encrypted with another one.\n${passphraseAdvice}`;
    throw new ExecError(message, error.code, error.output);
  }
}

/** The configuration file of a stack. */
export function configFile(stack: string): string {
  return join(root, "stacks", `Pulumi.${stack}.yaml`);
}

/** The arguments that each stack's program passes to `Cluster`, as far as this process has learned them. */
const programSettings = new Map<string, ClusterSettings | undefined>();

export function useSettings(stack: string, settings: ClusterSettings | undefined): void {
  programSettings.set(stack, settings);
}

/** True when the program sets a key in code, so that the environment file has no effect on it. */
export const isSetInCode = (stack: string, key: string): boolean =>
  programSettings.get(stack)?.overridden.includes(key) ?? false;

/**
 * The validated settings of an environment: its file and, once its state has been read, the arguments in its program.
 * @throws ConfigurationError
 */
export function stackEnvironment(stack: string): Environment {
  return environmentIn(stack, readFileSync(configFile(stack), "utf8"), undefined, programSettings.get(stack));
}

/** The project's stacks in a backend. */
export async function listStacks(): Promise<{ name: string; lastUpdate?: string; resourceCount?: number }[]> {
  return JSON.parse(await pulumi(["stack", "ls", "--json"]));
}

export async function stackExists(stack: string): Promise<boolean> {
  return hasCheckpoint(stack) ?? (await listStacks()).some(({ name }) => name === stack);
}

/**
 * Removes the encryption salt from an environment file. A salt belongs to one state and passphrase, so without that
 * state Pulumi would demand a passphrase that nobody has. It stays if the file has secrets, which need it.
 */
export function withoutEncryptionSalt(text: string): string {
  return /\bsecure: ["']?v1:/.test(text) ? text : text.replace(/^encryptionsalt: .*\r?\n?/m, "");
}

/** Removes the encryption salt from an environment file that has no secrets. */
export function dropEncryptionSalt(stack: string): void {
  const file = configFile(stack);
  const text = readFileSync(file, "utf8");
  const kept = withoutEncryptionSalt(text);
  if (kept !== text) writeFileSync(file, kept);
}

/** The main cluster's outputs, including secrets. */
export async function outputs(stack: string): Promise<Outputs> {
  const args = ["stack", "export", "--show-secrets", "-s", stack];
  return outputsIn((await readCheckpoint(stack)) ?? JSON.parse(await pulumi(args)));
}
