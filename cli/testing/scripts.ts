import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { exec } from "../host/exec";

/** The shell and Python scripts of a checkout, including new ones that git does not track yet. */
export async function findScripts(checkout: string): Promise<{ shell: string[]; python: string[] }> {
  const listed = await exec("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: checkout,
    timeoutMs: 60_000,
  });
  const files = listed
    .split("\0")
    .filter((file) => statSync(join(checkout, file), { throwIfNoEntry: false })?.isFile())
    .sort();
  const matching = (extension: string, interpreter: RegExp) =>
    files.filter((file) => file.endsWith(extension) || interpreter.test(readFileSync(join(checkout, file), "latin1")));
  return { shell: matching(".sh", /^#!.*\b(ba)?sh\b/), python: matching(".py", /^#!.*\bpython3?\b/) };
}
