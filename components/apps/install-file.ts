import { existsSync } from "node:fs";
import { join } from "node:path";
import { DefinitionError, fieldName, type Path } from "@drover/lib/definitions/problem";
import { readFileBytes } from "@drover/lib/definitions/read-file";
import { parseText } from "@drover/lib/definitions/syntax";
import * as z from "zod";
import { labelPattern } from "../../stacks/patterns";
import { inRegistry } from "./app-folder";
import { settingsSchema, variablePattern } from "./app-settings";

export const installFileName = "install.yaml";

const folderName = z.string().regex(labelPattern, "must be the name of a folder in apps/");
const variable = z.string().regex(variablePattern, "must be a variable's name in capitals");

const schema = z.strictObject({
  /** One line for the list of services. */
  description: z.string().default(""),
  /** Definition files in the folder. Default: `app` or `group`, as JSON or YAML. */
  definitions: z.array(z.string()).min(1).optional(),
  /** Services that are installed first if they are missing. */
  requires: z.array(folderName).default([]),
  /** Image names in the definitions that stand for a folder's image. */
  images: z.record(z.string(), folderName).default({}),
  /** Defaults for `--set`. */
  settings: settingsSchema.default({}),
  /** Secret variables, which are generated or copied from a required service. */
  secrets: z
    .record(variable, z.union([z.literal("generate"), z.strictObject({ service: folderName, variable })]))
    .default({}),
  /** Selects the apps that are replicas of each other. Each is assigned a zone. */
  spread: z.string().optional(),
  /** Printed after the installation, instead of the apps' addresses. */
  connect: z.string().optional(),
  /** Why the folder cannot be installed, and what to do instead. */
  refusal: z.string().optional(),
});

/** What `drover install` needs to know about a folder in apps/. */
export type InstallFile = z.infer<typeof schema>;

/** Reads a folder's optional install.yaml. @throws DefinitionError with the line of each problem */
export function readInstallFile(folder: string): InstallFile {
  const file = join(folder, installFileName);
  const [source] = existsSync(file) ? parseText(file, readFileBytes(file).toString()).sources : [];
  const parsed = schema.safeParse(source?.value ?? {});
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const path = [...issue.path, ...(issue.code === "unrecognized_keys" ? issue.keys.slice(0, 1) : [])] as Path;
    const message = issue.code === "invalid_key" ? (issue.issues[0]?.message ?? issue.message) : issue.message;
    return { line: source?.lineOf(path), field: fieldName(path), message };
  });
  throw new DefinitionError(file, problems);
}

/** Replaces the image names that an install file lists with their folders' names in the cluster's registry. */
export function withRegistryImages<T>(definition: T, { images }: Pick<InstallFile, "images">): T {
  return JSON.parse(JSON.stringify(definition), (key, value) =>
    (key === "image" || key === "id") && typeof value === "string" && Object.hasOwn(images, value)
      ? inRegistry + images[value]
      : value,
  );
}
