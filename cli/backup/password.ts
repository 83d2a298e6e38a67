import { readFileSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { Writable } from "node:stream";

/** The password from `--password-file` or `DROVER_BACKUP_PASSWORD`. */
export function givenPassword(passwordFile: string | undefined): string | undefined {
  if (passwordFile === undefined) {
    const password = process.env.DROVER_BACKUP_PASSWORD;
    // A script whose secret is missing must not fall back to an unencrypted backup.
    if (password === "") throw new Error("DROVER_BACKUP_PASSWORD is empty. Set it to the password, or unset it.");
    return password;
  }
  let text: string;
  try {
    text = readFileSync(passwordFile, "utf8");
  } catch (error) {
    throw new Error(`cannot read the password file: ${(error as Error).message}`);
  }
  const password = text.replace(/\r?\n$/, "");
  if (password === "") throw new Error(`the password file ${passwordFile} is empty`);
  return password;
}

async function promptHidden(question: string): Promise<string> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output, terminal: true });
  const closed = new Promise<string>((resolve) => terminal.once("close", () => resolve("")));
  process.stderr.write(question);
  try {
    const answer = await Promise.race([terminal.question("").catch(() => ""), closed]);
    if (answer === "") throw new Error("no password was entered");
    return answer;
  } finally {
    terminal.close();
    process.stderr.write("\n");
  }
}

/** @param confirm prompt twice, because a mistyped password would lock the user out of a new repository */
export async function promptPassword(location: string, confirm: boolean): Promise<string> {
  if (!process.stdin.isTTY) {
    throw new Error(`${location} needs a password. Set DROVER_BACKUP_PASSWORD, or use --password-file.`);
  }
  const password = await promptHidden(`Password for ${location}: `);
  if (confirm && (await promptHidden("Repeat the password: ")) !== password) throw new Error("the passwords differ");
  return password;
}
