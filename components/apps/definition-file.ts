import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "@drover/lib/roots";
import { refused } from "../../stacks/refused";

/** A definition as its file has it. What it is shows in its fields. */
export type FileContent = Record<string, unknown>;

/** Reads the file of an app. @throws Error that names the key of the environment */
export function readDefinition(name: string, file: string): FileContent {
  const wrong = (why: string) => new Error(refused(`apps.${name}.definition`, file, why));
  let text: string;
  try {
    text = readFileSync(join(projectRoot, file), "utf8");
  } catch {
    throw wrong("there is no such file below the repository's root");
  }
  try {
    const content: unknown = JSON.parse(text);
    if (typeof content === "object" && content !== null && !Array.isArray(content)) return content as FileContent;
  } catch (error) {
    throw wrong(`the file is no JSON: ${(error as Error).message}`);
  }
  throw wrong("the file must hold one object: an app, a group or a job");
}
