/** The paths of all fields in a JSON value, such as `machines[].hostname`, sorted. */
export function fieldsOf(value: unknown): string[] {
  return [...new Set(pathsBelow("", value))].sort();
}

function pathsBelow(path: string, value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => pathsBelow(`${path}[]`, item));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => {
    const field = path === "" ? key : `${path}.${key}`;
    return [field, ...pathsBelow(field, item)];
  });
}

/** The recorded names that are not among the present ones. */
export function missing(recorded: readonly string[], present: readonly string[]): string[] {
  return recorded.filter((name) => !present.includes(name));
}
