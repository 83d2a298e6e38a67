import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";

// Trust on first use, in the file that OpenSSH reads with `StrictHostKeyChecking=accept-new`.

/** One public key, as a line of the file has it. */
interface HostKey {
  /** For example "ssh-ed25519". */
  type: string;
  base64: string;
}

/**
 * The name under which a machine's host key is pinned. It includes the instance id, so a recreated machine gets a new
 * pin while a changed key of the same instance is rejected.
 */
export function hostKeyAlias(hostname: string, instance: string): string {
  return `${hostname}.${instance.slice(0, 12)}`;
}

/**
 * The instance id of a slave that is not in the stack. A scale set reuses its members' names, and a member that loses
 * its disk gets a new host key. Its agent then has a new id too, which may differ from the old one only at its end.
 */
export function memberInstance(agentId: string): string {
  return createHash("sha256").update(agentId).digest("hex");
}

function contentOf(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}

/** The keys pinned for an alias. Like OpenSSH, it allows several names on a line, any letter case, and comments. */
export function pinnedKeys(file: string, alias: string): HostKey[] {
  return contentOf(file)
    .split("\n")
    .flatMap((line) => {
      const [names = "", type = "", base64 = ""] = line.trim().split(/\s+/);
      return names.toLowerCase().split(",").includes(alias.toLowerCase()) ? [{ type, base64 }] : [];
    });
}

function pin(file: string, alias: string, keys: readonly HostKey[]): void {
  // An editor may have removed the final newline.
  const separator = /[^\n]$/.test(contentOf(file)) ? "\n" : "";
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const lines = keys.map(({ type, base64 }) => `${alias} ${type} ${base64}\n`);
  appendFileSync(file, separator + lines.join(""), { mode: 0o600 });
}

/**
 * Pins the first key that an alias presents. Afterwards it rejects every other key, of any type.
 * @param key in SSH's wire format (RFC 4253), which starts with the length and name of its type
 */
export function acceptHostKey(file: string, alias: string, key: Buffer): boolean {
  const base64 = key.toString("base64");
  const pinned = pinnedKeys(file, alias);
  if (pinned.length > 0) return pinned.some((known) => known.base64 === base64);
  pin(file, alias, [{ type: key.subarray(4, 4 + key.readUInt32BE(0)).toString("latin1"), base64 }]);
  return true;
}

/** Gives a second alias of the same server the pins of the first, so that it has no first use of its own. */
export function copyPins(file: string, from: string, to: string): void {
  if (pinnedKeys(file, to).length === 0) pin(file, to, pinnedKeys(file, from));
}
