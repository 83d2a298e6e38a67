import { execFile } from "node:child_process";
import { readlink } from "node:fs/promises";
import { basename } from "node:path";
import { promisify } from "node:util";
import { exportFromFileBackend } from "./checkpoint";

const exportTimeoutMs = 120_000;

interface Exported<Resource> {
  deployment?: { resources?: Resource[] };
}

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
 * so they read the state themselves.
 * @param stack its name as the backend knows it
 */
export async function recordedResources<Resource>(
  stack: string,
  { showSecrets = false, cwd = process.cwd(), cli }: { showSecrets?: boolean; cwd?: string; cli?: string } = {},
): Promise<Resource[]> {
  const direct = await exportFromFileBackend<Exported<Resource>>(
    stack,
    { root: cwd, variables: process.env },
    showSecrets,
  );
  if (direct && !showSecrets) return direct.deployment?.resources ?? [];
  const json = direct ? JSON.stringify(direct) : await exportWithCli(stack, showSecrets, cwd, cli);
  return (JSON.parse(json, showSecrets ? revealSecret : undefined) as Exported<Resource>).deployment?.resources ?? [];
}

async function exportWithCli(stack: string, showSecrets: boolean, cwd: string, cli?: string): Promise<string> {
  const args = ["stack", "export", "--stack", stack, "--non-interactive", ...(showSecrets ? ["--show-secrets"] : [])];
  const options = { cwd, timeout: exportTimeoutMs, maxBuffer: 2 ** 30 };
  const { stdout } = await promisify(execFile)(cli ?? (await pulumiCli()), args, options);
  return stdout;
}
