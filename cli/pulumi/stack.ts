import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Login } from "@drover/lib/access";
import type { Environment } from "../../stacks/environment";
import { exec } from "../host/exec";
import { root } from "../host/paths";
import { environmentIn } from "../host/preflight";
import { pulumiEnv, toolPath } from "./pulumi-env";

const minuteMs = 60_000;

/** Runs the Pulumi CLI for its output. */
export function pulumi(args: readonly string[], options: { input?: string; limitMs?: number } = {}): Promise<string> {
  const env = { ...pulumiEnv(), PATH: toolPath() };
  return exec("pulumi", [...args, "--non-interactive"], { cwd: root, env, limitMs: 2 * minuteMs, ...options });
}

/** The configuration file of a stack. */
export function configFile(stack: string): string {
  return join(root, "stacks", `Pulumi.${stack}.yaml`);
}

/** What the configuration file of a stack says. @throws ConfigurationError when it cannot be used */
export function stackEnvironment(stack: string): Environment {
  return environmentIn(stack, readFileSync(configFile(stack), "utf8"));
}

export async function stackExists(stack: string): Promise<boolean> {
  const stacks = JSON.parse(await pulumi(["stack", "ls", "--json"])) as { name: string }[];
  return stacks.some(({ name }) => name === stack);
}

/**
 * The text of a stack's file without its encryption salt. That belongs to one state and one passphrase; without that
 * state it would make Pulumi ask for a passphrase that nobody has. It stays while the file has secrets, which cannot
 * be read without it; the next stack takes it over.
 */
export function withoutEncryptionSalt(text: string): string {
  return /\bsecure: ["']?v1:/.test(text) ? text : text.replace(/^encryptionsalt: .*\n?/m, "");
}

/** Takes the encryption salt out of a stack's file that has no secrets. */
export function dropEncryptionSalt(stack: string): void {
  const file = configFile(stack);
  const text = readFileSync(file, "utf8");
  const kept = withoutEncryptionSalt(text);
  if (kept !== text) writeFileSync(file, kept);
}

/** Makes the stack when there is none. */
export async function initStack(stack: string): Promise<void> {
  if (await stackExists(stack)) return;
  dropEncryptionSalt(stack);
  await pulumi(["stack", "init", stack]);
}

/** A stack's outputs, secrets included. */
export async function outputs(stack: string): Promise<Outputs> {
  return JSON.parse(await pulumi(["stack", "output", "--json", "--show-secrets", "-s", stack])) as Outputs;
}

/** The contract of index.ts. */
export interface Outputs {
  endpoints: Record<string, string>;
  machines: { hostname: string; role: "core" | "slave"; address: string; zone: string; instance: string }[];
  /** How many there are to be; those of a scale set are not among the machines. */
  slaves: number;
  /** The machine that SSH jumps through, where there is one. */
  bastion?: { hostname: string; address: string; instance: string } | null;
  /** Where the names of all endpoints lead, whatever a resolver knows. */
  frontDoorAddress: string;
  zookeeper: string;
  dnsServers: string[];
  /** The cluster's user; the viewer may only look. */
  credentials: Login & { viewer: Login };
  caCertificate: string;
  ssh: { user: string; privateKey: string };
}
