import { say } from "../terminal/progress";
import { type ExecOptions, exec } from "./exec";

/** How a command gets root's rights: as it is, through sudo, through sudo that asks for a password, or not at all. */
export type RootAccess = "is root" | "free" | "asks" | "refused";

/**
 * @param isFree whether sudo runs commands without a password now
 * @param hasTerminal whether there is somebody to ask
 */
export function rootAccess(uid: number | undefined, isFree: boolean, hasTerminal: boolean): RootAccess {
  if (uid === 0) return "is root";
  if (isFree) return "free";
  return hasTerminal ? "asks" : "refused";
}

/** sudo remembers a password for the terminal it was given on, so it must keep it. */
const attached = { keepsTerminal: true };

async function sudoIsFree(): Promise<boolean> {
  try {
    await exec("sudo", ["-n", "true"], { limitMs: 10_000, ...attached });
    return true;
  } catch {
    return false;
  }
}

/**
 * Runs a command as root and gives its standard output. Says before that sudo is going to ask for a password.
 * @throws Error with the command line to run by hand, where there is no terminal to ask on
 */
export async function execAsRoot(command: string, args: readonly string[], options: ExecOptions): Promise<string> {
  const uid = process.getuid?.();
  const access = rootAccess(uid, uid !== 0 && (await sudoIsFree()), process.stdin.isTTY === true);
  if (access === "is root") return exec(command, args, options);
  const line = [command, ...args].join(" ");
  if (access === "refused") {
    throw new Error(
      `root's rights are needed for \`${line}\`, and sudo asks for a password that nobody is there to give: run \`sudo ${line}\`, and this again, or all of it in a terminal.`,
    );
  }
  if (access === "asks") say(`sudo asks for your password now, for \`${line}\``);
  return exec("sudo", [command, ...args], { ...options, ...attached });
}
