import { converted, valueAt } from "./spellings";

/** Settings of earlier releases that have no effect any more. `values` lists those that were valid, if it was a choice. */
const removed: readonly { setting: string; values?: readonly string[]; why: string }[] = [
  { setting: "engine", values: ["upstream", "emulator"], why: "every cluster runs Apache Mesos" },
  { setting: "masterCheck", values: ["light", "state"], why: "the proxies find the leading master themselves" },
  // Not mapped to images.mesos, which has to supply both the master and the files of the agent.
  { setting: "images.mesos-master", why: "master and agent share one image, drover:images.mesos" },
  { setting: "images.mesos-agent", why: "master and agent share one image, drover:images.mesos" },
  { setting: "limits.mesos-agent", why: "the agent no longer runs in a container" },
];

const minimumCpus = { former: 0.05, current: 0.1 };

type Settings = Record<string, unknown>;

/** The map at a path, or an empty one: the schema reports values of the wrong type. */
function mapAt(raw: Settings, ...path: string[]): Settings {
  const value = valueAt(raw, path);
  return typeof value === "object" && value !== null ? (value as Settings) : {};
}

function dropRemoved(raw: Settings): string[] {
  return removed.flatMap(({ setting, values, why }) => {
    const path = setting.split(".");
    const [key = "", parent] = [path.at(-1), mapAt(raw, ...path.slice(0, -1))];
    if (!(key in parent) || (values && !values.includes(parent[key] as string))) return [];
    delete parent[key];
    return [`drover:${setting} is deprecated and ignored (${why}); remove it`];
  });
}

function renameLookFirst(raw: Settings): string[] {
  const policy = mapAt(raw, "policy");
  if (!("lookFirst" in policy)) return [];
  policy.previewFirst ??= policy.lookFirst;
  delete policy.lookFirst;
  return ["drover:policy.lookFirst is deprecated; use drover:policy.previewFirst"];
}

/** It keeps its effect. */
function warnOfConfirmRemoval(raw: Settings): string[] {
  const { confirmRemoval } = mapAt(raw, "policy");
  if (confirmRemoval !== true && converted(confirmRemoval, "boolean") !== true) return [];
  return [
    "drover:policy.confirmRemoval is deprecated, because it permits deleting any disk or volume without naming it; use drover:policy.deleteData, and drover:policy.maximumRemovedShare to remove many slaves",
  ];
}

function raiseCpuLimits(raw: Settings): string[] {
  const { former, current } = minimumCpus;
  return Object.keys(mapAt(raw, "limits")).flatMap((service) => {
    const limits = mapAt(raw, "limits", service);
    const cpus = Number(limits.cpus);
    if (!(cpus >= former && cpus < current)) return [];
    limits.cpus = current;
    return [`drover:limits.${service}.cpus below ${current} is deprecated and counts as ${current}; raise it`];
  });
}

/** URLs could once hold characters that are unsafe in unit files. */
function escapeUrls(raw: Settings): string[] {
  const unsafe = /[^\w.~:/?#[\]@!$&()*+,;=%-]/g;
  const escaped = (character: string) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
  return ["registryMirror", "aptMirror", "httpProxy"].flatMap((key) => {
    const url = raw[key];
    // URL would drop control characters without a trace.
    if (typeof url !== "string" || url.search(unsafe) < 0 || /\p{Cc}/u.test(url) || !URL.canParse(url)) return [];
    raw[key] = new URL(url).href.replace(unsafe, escaped);
    // Without the URL, which may hold a password.
    return [`drover:${key} with unescaped characters is deprecated; percent-encode them, as in %20 for a space`];
  });
}

/**
 * Rewrites, in place, the settings of earlier releases as today's.
 * @param raw the settings by their keys without `drover:`
 * @returns a one-line warning for each
 */
export function upgradeSettings(raw: Settings): string[] {
  return [dropRemoved, renameLookFirst, warnOfConfirmRemoval, raiseCpuLimits, escapeUrls].flatMap((upgrade) =>
    upgrade(raw),
  );
}
