import { readFileSync, statSync } from "node:fs";
import { DefinitionError } from "./problem";
import { type DefinitionFile, readDefinitions, tooLarge } from "./read";
import { limits } from "./syntax";

const reasons: Record<string, string> = {
  ENOENT: "there is no such file",
  EISDIR: "this is a directory. Name the files in it",
  EACCES: "permission denied",
  ENOTDIR: "there is no such file",
};

/** A file's name in messages. */
export const nameOfPath = (path: string): string => (path === "-" ? "stdin" : path);

/**
 * Reads a definition file from disk, or from standard input if the path is `-`.
 * @param options.name the file's name in messages. Default: its path.
 * @throws DefinitionError
 */
export function readDefinitionFile(path: string, { strict = false, name = nameOfPath(path) } = {}): DefinitionFile {
  return readDefinitions(name, readFileBytes(path, name), { strict });
}

/** @throws DefinitionError if the file is unreadable or too large */
export function readFileBytes(path: string, name = nameOfPath(path)): Buffer {
  let content: Buffer | undefined;
  try {
    if (path === "-") content = readFileSync(0);
    else if (statSync(path).size <= limits.jsonBytes) content = readFileSync(path);
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    const isUrl = /^https?:\/\//i.test(path);
    const reason = isUrl ? "only files are read. Download it first, or pipe it in and name -" : reasons[code];
    throw new DefinitionError(name, [{ message: reason ?? message }]);
  }
  if (content === undefined) throw tooLarge(name);
  return content;
}
