import { configVersion } from "@drover/lib/marathon/model/app-change";
import { definitionView } from "@drover/lib/marathon/model/definition-view";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { App, AppDefinition } from "@drover/lib/marathon/types";
import type { Leader } from "../leader/leader";
import { outdatedCount, taskCounts } from "./task-counts";
import { readinessResults, taskViews } from "./task-view";

export interface AppEmbeds {
  counts: boolean;
  deployments: boolean;
  tasks: boolean;
  lastTaskFailure: boolean;
  failureHistory: boolean;
  readiness: boolean;
  taskStats: boolean;
  /** Not a default, because some clients fail on unknown fields. */
  canary: boolean;
}

/** Parses `embed` for `/v2/apps`, which always includes counts and deployments. */
export function appEmbeds(query: URLSearchParams): AppEmbeds {
  return { ...embedsAfter(/^apps?\./, query), counts: true, deployments: true };
}

/** Parses `embed` for the apps in `/v2/groups`. */
export function groupAppEmbeds(query: URLSearchParams): AppEmbeds {
  return embedsAfter(/^group\.apps\./, query);
}

function embedsAfter(prefix: RegExp, query: URLSearchParams): AppEmbeds {
  const given = new Set(query.getAll("embed").flatMap((each) => (prefix.test(each) ? each.replace(prefix, "") : [])));
  // `failures` is the legacy name for `tasks` plus `lastTaskFailure`. Tasks imply deployments.
  const tasks = given.has("tasks") || given.has("failures");
  return {
    counts: given.has("counts"),
    deployments: given.has("deployments") || tasks,
    tasks,
    lastTaskFailure: given.has("lastTaskFailure") || given.has("failures"),
    failureHistory: given.has("failureHistory"),
    readiness: given.has("readiness"),
    taskStats: given.has("taskStats"),
    canary: given.has("canary"),
  };
}

export function appView(leader: Leader, app: AppDefinition, embeds: AppEmbeds): Partial<App> {
  const failure = leader.tracker.failures.get(app.id);
  const failureHistory = leader.tracker.histories.get(app.id);
  const canary = embeds.canary ? leader.canaries.ofApp(app) : undefined;
  return {
    ...definitionView(app),
    ...(canary && { canary }),
    ...(embeds.counts ? taskCounts(leader, leader.instances.ofApp(app.id)) : {}),
    ...(embeds.deployments ? { deployments: leader.state.deploymentsOf(app.id).map(({ id }) => ({ id })) } : {}),
    ...(embeds.tasks ? { tasks: taskViews(leader, app.id, embeds.canary) } : {}),
    ...(embeds.lastTaskFailure && failure ? { lastTaskFailure: failure } : {}),
    ...(embeds.failureHistory && failureHistory ? { failureHistory } : {}),
    ...(embeds.failureHistory ? outdatedCount(leader, app) : {}),
    ...(embeds.readiness ? { readinessCheckResults: readinessResults(leader, app.id) } : {}),
    ...(embeds.taskStats ? { taskStats: taskStats(leader, app) } : {}),
  };
}

/** Task counts and ages by category, for `embed=apps.taskStats`. Empty categories are omitted. */
function taskStats(leader: Leader, app: AppDefinition): Record<string, unknown> {
  const all = leader.instances.ofApp(app.id);
  const scaledAt = app.versionInfo?.lastScalingAt ?? app.version;
  const isLatest = (instance: Instance) => instance.configVersion === configVersion(app);
  const parts: [string, Instance[]][] = [
    ["startedAfterLastScaling", all.filter((instance) => instance.version >= scaledAt)],
    ["withLatestConfig", all.filter(isLatest)],
    ["withOutdatedConfig", all.filter((instance) => !isLatest(instance))],
    ["totalSummary", all],
  ];
  const present = parts.filter(([, instances]) => instances.length > 0);
  return Object.fromEntries(present.map(([name, instances]) => [name, { stats: statsOf(leader, instances) }]));
}

function statsOf(leader: Leader, instances: readonly Instance[]) {
  const counts = taskCounts(leader, instances);
  const ages = instances
    .flatMap(({ startedAt }) => (startedAt ? (Date.now() - Date.parse(startedAt)) / 1000 : []))
    .sort((a, b) => a - b);
  const averageSeconds = ages.reduce((sum, age) => sum + age, 0) / ages.length;
  const medianSeconds = ((ages[(ages.length - 1) >> 1] ?? 0) + (ages[ages.length >> 1] ?? 0)) / 2;
  return {
    counts: {
      staged: counts.tasksStaged,
      running: counts.tasksRunning,
      healthy: counts.tasksHealthy,
      unhealthy: counts.tasksUnhealthy,
    },
    ...(ages.length > 0 ? { lifeTime: { averageSeconds, medianSeconds } } : {}),
  };
}
