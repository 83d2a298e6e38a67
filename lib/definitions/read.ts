import type * as z from "zod";
import { jobDefaults, jobSchema } from "../chronos/job-schema";
import { newAppSchema } from "../marathon/model/app-schema";
import { groupSchema } from "../marathon/model/group-request";
import { podSchema } from "../marathon/model/pod-schema";
import { conform, isExtension } from "./conform";
import { explainIssue } from "./explain";
import { type Kind, kindOf, withoutState } from "./exported";
import { DefinitionError, type Fields, fieldName, isFields, noBreakSpace, type Path, type Problem } from "./problem";
import { limits, parseText, type Source } from "./syntax";

/** An app, group, pod or job with a valid shape. Rules that span fields are checked by Marathon and Chronos. */
export interface Definition {
  kind: Kind;
  /** Ready to be sent to the API. */
  value: Fields;
  /** Attaches the field's name and line to a message. */
  problemAt(path: Path, message: string): Problem;
}

export interface DefinitionFile {
  file: string;
  definitions: Definition[];
  warnings: Problem[];
}

export interface Inspection extends DefinitionFile {
  errors: Problem[];
  /** The errors of entries that are not in `definitions`, because they are of no supported kind. */
  skipped: Problem[];
}

const schemas: Record<Kind, z.ZodType> = {
  app: newAppSchema,
  group: groupSchema,
  pod: podSchema,
  job: jobSchema(jobDefaults),
};

/**
 * Reads apps, groups, pods and jobs as people save them: JSON or YAML, alone or in lists, written by hand or exported.
 * @param file the name for messages
 * @param options.strict treats warnings as errors
 * @throws DefinitionError
 */
export function readDefinitions(file: string, content: Uint8Array | string, { strict = false } = {}): DefinitionFile {
  const { errors, skipped: _, ...found } = inspectDefinitions(file, content);
  if (errors.length === 0 && !(strict && found.warnings.length > 0)) return found;
  // A misspelt field often explains a missing one.
  throw new DefinitionError(file, [...errors, ...found.warnings]);
}

/** Like {@link readDefinitions}, but also returns invalid definitions. @throws DefinitionError for syntax and size */
export function inspectDefinitions(file: string, content: Uint8Array | string): Inspection {
  if (content.length > limits.jsonBytes) throw tooLarge(file);
  const decoded = typeof content === "string" ? { text: content, warnings: [] } : decodeText(content);
  const parsed = parseText(file, decoded.text);
  const warnings = [...decoded.warnings, ...parsed.warnings];
  const errors: Problem[] = [];
  const skipped: Problem[] = [];
  const definitions = parsed.sources.flatMap((source) =>
    entriesIn(source.value, []).flatMap(({ value, path }) =>
      readEntry(source, value, path, { errors, warnings, skipped }),
    ),
  );
  if (errors.length === 0 && definitions.length === 0) errors.push({ message: "the file contains no definition" });
  return { file, definitions, warnings, errors, skipped };
}

export function tooLarge(file: string): DefinitionError {
  return new DefinitionError(file, [{ message: `files are limited to ${limits.jsonBytes / 2 ** 20} MiB` }]);
}

/** Unpacks lists, and the envelopes of API responses. */
function entriesIn(value: unknown, path: Path): { value: unknown; path: Path }[] {
  if (Array.isArray(value)) return value.flatMap((each, index) => entriesIn(each, [...path, index]));
  if (!isFields(value)) return [{ value, path }];
  const keys = Object.keys(value).filter((key) => !isExtension(key));
  if (keys.length > 0 && keys.every((key) => ["app", "apps", "*", "jobs"].includes(key))) {
    return keys.flatMap((key) => entriesIn(value[key] ?? [], [...path, key]));
  }
  const isPodStatus = isFields(value.spec) && "id" in value.spec && "containers" in value.spec;
  return isPodStatus ? [{ value: value.spec, path: [...path, "spec"] }] : [{ value, path }];
}

function readEntry(
  source: Source,
  entry: unknown,
  base: Path,
  { errors, warnings, skipped }: Pick<Inspection, "errors" | "warnings" | "skipped">,
): Definition[] {
  const problemAt = (path: Path, message: string): Problem => {
    const field = fieldName([...base, ...path]);
    return { line: source.lineOf(inSource(source.value, [...base, ...path])), ...(field && { field }), message };
  };
  const skip = (problem: Problem): Definition[] => {
    errors.push(problem);
    skipped.push(problem);
    return [];
  };
  const foreign = isFields(entry) && foreignFormat(entry);
  if (foreign) return skip(problemAt([], foreign));
  if (typeof entry === "string" && entry.includes(":\u00a0"))
    return skip(problemAt([], `the line has ${noBreakSpace}`));
  const kind = isFields(entry) ? kindOf(entry) : undefined;
  if (!isFields(entry) || kind === undefined) {
    return skip(problemAt([], 'expected an app, group or pod with an "id", or a job with a "name" and a "command"'));
  }
  if (kind === "app" && isFields(entry.run)) {
    return skip(problemAt(["run"], "Metronome jobs are not supported. Rewrite this as a Chronos job"));
  }
  const value = conform(schemas[kind], withoutState(kind, entry), [], {
    kind,
    isExport: "version" in entry || "successCount" in entry,
    spellingOf: (path) => source.spellingOf(inSource(source.value, [...base, ...path])),
    warn: (path, message) => warnings.push(problemAt(path, message)),
  }) as Fields;
  for (const issue of schemas[kind].safeParse(value).error?.issues ?? []) {
    for (const { path, message } of explainIssue(issue, value)) errors.push(problemAt(path, message));
  }
  return [{ kind, value, problemAt }];
}

/** Names the tool that a file is meant for, if that is not Marathon or Chronos. */
function foreignFormat(entry: Fields): string | undefined {
  const rewrite = "which Drover does not read. Write an app definition for each";
  const isService = (each: unknown): boolean => isFields(each) && ("image" in each || "build" in each);
  // The first version of the format has its services at the top level.
  const isOldCompose = kindOf(entry) === undefined && Object.values(entry).some(isService);
  if (isOldCompose) return 'this is a Docker Compose file of version 1. Put its services under "services:"';
  if (isFields(entry.services) && !("id" in entry || "command" in entry)) {
    return "this is a Docker Compose file. Pass it to drover deploy, as a file of its own in UTF-8";
  }
  if (kindOf(entry) !== undefined) return undefined;
  if ("apiVersion" in entry && "kind" in entry) return `this is a Kubernetes manifest, ${rewrite} workload`;
  if (isFields(entry.Job) || "TaskGroups" in entry) return `this is a Nomad job, ${rewrite} task`;
  const isEnvironment = isFields(entry.config) && Object.keys(entry.config).some((key) => key.startsWith("drover:"));
  return isEnvironment ? "this is an environment file. Apply it with: drover up" : undefined;
}

/** Adds the `spec` that an exported group has around each pod. */
function inSource(root: unknown, path: Path): Path {
  let value = root;
  return path.flatMap((part, index) => {
    value = Object(value)[part];
    if (path[index - 1] !== "pods" || !isFields(value) || !isFields(value.spec)) return [part];
    value = value.spec;
    return [part, "spec"];
  });
}

/** Detects UTF-16 by its byte order mark, or by the zero byte of the first character, which is ASCII. */
function utf16Encoding([first, second]: Uint8Array): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return undefined;
}

/** Decodes UTF-8 or UTF-16. Anything else is read as Windows-1252, with a warning because that is a guess. */
function decodeText(bytes: Uint8Array): { text: string; warnings: Problem[] } {
  const utf16 = utf16Encoding(bytes);
  if (utf16) return { text: new TextDecoder(utf16).decode(bytes), warnings: [] };
  try {
    return { text: new TextDecoder("utf-8", { fatal: true }).decode(bytes), warnings: [] };
  } catch {
    const before = new TextDecoder().decode(bytes).split("\ufffd", 1)[0] ?? "";
    const message = "the file is not UTF-8, and was read as Windows-1252. Save it as UTF-8";
    // Some Node.js releases decode Windows-1252 as Latin-1 unless they stream.
    const text = new TextDecoder("windows-1252").decode(bytes, { stream: true });
    return { text, warnings: [{ line: before.split("\n").length, message }] };
  }
}
