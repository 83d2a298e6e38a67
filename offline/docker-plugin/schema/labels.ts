import { object, required, set, string } from "./types";

/** User-defined metadata, as all resource types have it. */
export const labels = set(object({ label: required(string), value: required(string) }));

export type Label = { label: string; value: string };

/** What the labels begin with that the stand-in gives on its own. The official plugin would take them away, and on a volume or network that means a new one. */
export const OWN = "drover.docker-plugin.";

/** Labels as the engine has them: one map. */
export function labelMap(list: readonly Label[] | undefined): Record<string, string> {
  return Object.fromEntries((list ?? []).map(({ label, value }) => [label, value]));
}

/** The inverse of {@link labelMap}. */
export function labelList(map: Record<string, string> | null | undefined): Label[] {
  return withoutOwn(Object.entries(map ?? {}).map(([label, value]) => ({ label, value })));
}

/** Earlier versions of the stand-in labelled networks and volumes too; that is no difference to what a program asks for. */
export function withoutOwn(list: readonly Label[]): Label[] {
  return list.filter(({ label }) => !label.startsWith(OWN));
}
