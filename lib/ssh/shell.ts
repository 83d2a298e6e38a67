/** Quotes a string as one shell word. */
export function shellWord(word: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`;
}

/** Joins arguments into a safely quoted command line. */
export function shellCommand(args: readonly string[]): string {
  return args.map(shellWord).join(" ");
}

/**
 * A command line that runs a script as root.
 * @param flags the shell's options; by default it stops at a failed command and at an unset variable
 */
export function sudoScript(script: string, flags: "" | "e" | "eu" = "eu", args: readonly string[] = []): string {
  return shellCommand(["sudo", "sh", `-${flags}c`, script, ...(args.length > 0 ? ["sh", ...args] : [])]);
}
