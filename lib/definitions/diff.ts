import { fieldName, isFields, type Path } from "./problem";

/** A changed field. `before` is absent if the field was added, and `after` if it was removed. */
export interface Difference {
  field: string;
  before?: unknown;
  after?: unknown;
}

/** The fields that differ between two definitions. */
export function differences(before: unknown, after: unknown, path: Path = []): Difference[] {
  if (isFields(before) && isFields(after)) {
    const own = (fields: Record<string, unknown>, key: string) =>
      Object.hasOwn(fields, key) ? fields[key] : undefined;
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      differences(own(before, key), own(after, key), [...path, key]),
    );
  }
  if (Array.isArray(before) && Array.isArray(after)) {
    const length = Math.max(before.length, after.length);
    return Array.from({ length }, (_, index) => differences(before[index], after[index], [...path, index])).flat();
  }
  if (before === after) return [];
  return [{ field: fieldName(path), ...(before !== undefined && { before }), ...(after !== undefined && { after }) }];
}

/** `~ mem: 128 -> 256`, `+ env.DEBUG: "1"` or `- labels.team: "shop"` */
export function formatDifference({ field, before, after }: Difference): string {
  if (before === undefined) return `+ ${field}: ${JSON.stringify(after)}`;
  if (after === undefined) return `- ${field}: ${JSON.stringify(before)}`;
  return `~ ${field}: ${JSON.stringify(before)} -> ${JSON.stringify(after)}`;
}
