import { join } from "node:path";
import type { Kind } from "@drover/lib/definitions/exported";
import { warningsIn } from "@drover/lib/definitions/lint/lint";
import { DefinitionError, type Fields, formatProblem } from "@drover/lib/definitions/problem";
import type { DefinitionFile } from "@drover/lib/definitions/read";
import { readDefinitionFile } from "@drover/lib/definitions/read-file";
import { projectRoot } from "@drover/lib/roots";
import { invalidSetting } from "../../stacks/invalid-setting";

/** Reads the file of an entry in `drover:apps`. @throws Error that names the key, file, line and field */
export function readDefinition(key: string, file: string, warn: (line: string) => void): { kind: Kind; value: Fields } {
  const line = (reason: string): string => invalidSetting(`apps.${key}.definition`, file, reason);
  let content: DefinitionFile;
  try {
    content = readDefinitionFile(join(projectRoot, file), { name: file });
  } catch (error) {
    if (!(error instanceof DefinitionError)) throw error;
    const reasons = error.problems.map((each) => (each.line ? formatProblem(file, each) : each.message));
    throw new Error(reasons.map(line).join("\n"));
  }
  const [definition, ...others] = content.definitions;
  if (!definition || others.length > 0) {
    throw new Error(line("the file must hold one app, group or job. Give each its own key, or put apps in a group"));
  }
  for (const warning of warningsIn([content])) warn(warning);
  return definition;
}
