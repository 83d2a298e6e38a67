/** The keys and list indexes that lead to a value. */
export type Path = readonly (string | number)[];

/** An error or warning about a definition file. */
export interface Problem {
  message: string;
  /** Such as `container.portMappings[0].name`. Absent if the problem concerns no single field. */
  field?: string;
  /** Counted from 1. */
  line?: number;
}

/** A warning about one field of an app, group, pod or job. */
export interface Note {
  path: Path;
  message: string;
}

/** A list with the note if the condition holds, and an empty one otherwise. */
export function noteIf(condition: unknown, path: Path, message: string): Note[] {
  return condition ? [{ path, message }] : [];
}

export function fieldName(path: Path): string {
  return path.map((part, index) => (typeof part === "number" ? `[${part}]` : index > 0 ? `.${part}` : part)).join("");
}

/** `app.json:4: mem: must be a number` */
export function formatProblem(file: string, { line, field, message }: Problem): string {
  return `${file}${line === undefined ? "" : `:${line}`}: ${field ? `${field}: ` : ""}${message}`;
}

export const noBreakSpace = "a no-break space, as text copied from a web page does. Type a plain space";

const maxListed = 20;

/** A file cannot be used. The message has one line for each problem. */
export class DefinitionError extends Error {
  constructor(
    readonly file: string,
    readonly problems: readonly Problem[],
  ) {
    const lines = problems.slice(0, maxListed).map((problem) => formatProblem(file, problem));
    super([...lines, ...(problems.length > maxListed ? [`and ${problems.length - maxListed} more`] : [])].join("\n"));
    this.name = "DefinitionError";
  }
}

export type Fields = Record<string, unknown>;

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether a value is null, or an empty string, list or object. */
export function isEmpty(value: unknown): boolean {
  return value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}
