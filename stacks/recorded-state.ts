import { execFile } from "node:child_process";
import { readlink } from "node:fs/promises";
import { basename } from "node:path";
import { promisify } from "node:util";

const exportTimeoutMs = 120_000;

/** The CLI that started this process, which need not be on PATH. */
async function pulumiCli(): Promise<string> {
  const parent = await readlink(`/proc/${process.ppid}/exe`).catch(() => "");
  return basename(parent) === "pulumi" ? parent : "pulumi";
}

/** Replaces an exported secret, whose `plaintext` is JSON, by its value. */
function revealSecret(_key: string, value: unknown): unknown {
  const plaintext = (value as { plaintext?: unknown } | null)?.plaintext;
  return typeof plaintext === "string" ? JSON.parse(plaintext, revealSecret) : value;
}

/**
 * The resources in a stack's state. Pulumi tells neither programs, providers nor policies what an update will delete,
 * so the state is read with the CLI.
 * @param stack its name as the backend knows it
 */
export async function recordedResources<Resource>(
  stack: string,
  { showSecrets = false, cwd = process.cwd(), cli }: { showSecrets?: boolean; cwd?: string; cli?: string } = {},
): Promise<Resource[]> {
  const args = ["stack", "export", "--stack", stack, "--non-interactive", ...(showSecrets ? ["--show-secrets"] : [])];
  const options = { cwd, timeout: exportTimeoutMs, maxBuffer: 2 ** 30 };
  const { stdout } = await promisify(execFile)(cli ?? (await pulumiCli()), args, options);
  const state = JSON.parse(stdout, showSecrets ? revealSecret : undefined) as {
    deployment?: { resources?: Resource[] };
  };
  return state.deployment?.resources ?? [];
}
