import { object, required, set, string } from "./types";

/** User-defined labels, common to all resource types. */
export const labels = set(object({ label: required(string), value: required(string) }));

export type Label = { label: string; value: string };

/** The prefix of this plugin's own labels. The official plugin would replace a volume or network to remove them. */
export const PLUGIN_LABEL_PREFIX = "drover.docker-plugin.";

/** Converts labels to the engine's map. */
export function labelMap(list: readonly Label[] | undefined): Record<string, string> {
  return Object.fromEntries((list ?? []).map(({ label, value }) => [label, value]));
}

/** The inverse of {@link labelMap}. */
export function labelList(map: Record<string, string> | null | undefined): Label[] {
  return withoutPluginLabels(Object.entries(map ?? {}).map(([label, value]) => ({ label, value })));
}

/** Earlier versions of this plugin also labelled networks and volumes. Those labels must not cause a diff. */
export function withoutPluginLabels(list: readonly Label[]): Label[] {
  return list.filter(({ label }) => !label.startsWith(PLUGIN_LABEL_PREFIX));
}
