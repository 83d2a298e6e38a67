import { type Kind, withoutState } from "@drover/lib/definitions/exported";
import type { Problem } from "@drover/lib/definitions/problem";

/** What the console's editor accepts. */
export type EditorKind = Extract<Kind, "app" | "pod" | "job">;

/** The response of `POST /api/read-definition`. */
export interface ReadResult {
  /** Ready to submit. Absent if there are errors. */
  definition?: object;
  errors: readonly Problem[];
  warnings: readonly Problem[];
}

const isEmpty = (value: unknown) =>
  value === "" || (typeof value === "object" && value !== null && Object.keys(value).length === 0);

/** An app, pod or job from the API as JSON, with its identifier first and without its runtime state and empty fields. */
export function definitionOf(kind: EditorKind, response: object): string {
  const entries = Object.entries(withoutState(kind, { ...response })).filter(([, value]) => !isEmpty(value));
  const identifier = kind === "job" ? "name" : "id";
  return JSON.stringify({ [identifier]: undefined, ...Object.fromEntries(entries) }, null, 2);
}
