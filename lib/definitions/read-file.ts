import { readFileSync, statSync } from "node:fs";
import { DefinitionError } from "./problem";
import { type DefinitionFile, readDefinitions, tooLarge } from "./read";
import { limits } from "./syntax";

const reasons: Record<string, string> = {
  ENOENT: "there is no such file",
  EISDIR: "this is a directory. Name the files in it",
  EACCES: "permission denied",
};

/**
 * Reads a definition file from disk.
 * @param options.name the file's name in messages. Default: its path.
 * @throws DefinitionError
 */
export function readDefinitionFile(path: string, { strict = false, name = path } = {}): DefinitionFile {
  return readDefinitions(name, readFileBytes(path, name), { strict });
}

/** @throws DefinitionError if the file is unreadable or too large */
export function readFileBytes(path: string, name = path): Buffer {
  let content: Buffer | undefined;
  try {
    if (statSync(path).size <= limits.jsonBytes) content = readFileSync(path);
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    throw new DefinitionError(name, [{ message: reasons[code] ?? message }]);
  }
  if (content === undefined) throw tooLarge(name);
  return content;
}
