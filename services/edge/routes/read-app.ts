import { isPending } from "@drover/lib/marathon/canary";
import { type AppLabels, type DeploymentGroup, readLabels } from "@drover/lib/routing/labels";
import type { Claimant } from "@drover/lib/routing/virtual-addresses";
import { fixedHostPorts } from "./app-ports";
import { type AppRoutesOptions, appRoutes, usableTasks } from "./app-routes";
import type { AppRoutes, Problem, Workload } from "./types";
import { servedClaims, withVirtualRoutes } from "./virtual-routes";

/** One app's routes and problems, before conflicts with other apps are resolved. */
export interface ReadApp {
  id: string;
  version: string;
  /** The ids of the tasks that may receive requests. */
  tasks: readonly string[];
  /** The ids of the tasks that Marathon is stopping. */
  stopping: readonly string[];
  /** The number of tasks that do not run yet. */
  starting: number;
  /** Its pending canary, and the version that each task runs. */
  canary?: { version: string; sides: ReadonlyMap<string, "canary" | "old"> };
  /** Undefined if the app is not served at all. */
  routes?: AppRoutes;
  deployment?: DeploymentGroup;
  /** The virtual addresses that it asks for. Undefined if the app is not served at all. */
  claimant?: Claimant;
  /** The fixed host ports of its tasks. */
  hostPorts: readonly number[];
  problems: readonly Problem[];
  /** The app as the slaves' proxies serve it, if that is more than this proxy serves. */
  inside?: ReadApp;
}

/** Reads one app. Errors are returned as problems, not thrown. */
export function readApp(app: Workload, options: AppRoutesOptions): ReadApp {
  const { id, version } = app;
  const tasks = usableTasks(app, options.wasUsable).map((task) => task.id);
  const stopping = (app.tasks ?? []).flatMap((task) =>
    ["TASK_KILLING", "TERMINAL"].includes(task.state) ? task.id : [],
  );
  const starting = (app.tasks ?? []).filter(({ state }) => ["TASK_STAGING", "TASK_STARTING"].includes(state)).length;
  const facts = { id, version, tasks, stopping, starting, hostPorts: fixedHostPorts(app), ...canaryOf(app) };
  try {
    const labels = readLabels(app);
    const { problems, ...claimant } = servedClaims(app, options.network);
    const routes = withVirtualRoutes(appRoutes(app, labels, options), app, labels, claimant.claims, options);
    const groups = [labels.groups, ...[...labels.ports.values()].map((port) => port.groups ?? [])];
    return {
      ...{ ...facts, routes, claimant, problems: [...labelProblems(id, labels, routes), ...problems] },
      ...(labels.deployment && { deployment: labels.deployment }),
      ...(!groups.every(options.serves) && { inside: readApp(app, { ...options, serves: () => true }) }),
    };
  } catch (error) {
    const message = `not served: ${(error as Error).message}`;
    return { ...facts, problems: [{ appId: id, message, isServed: false }] };
  }
}

function canaryOf({ canary, tasks = [] }: Workload): Pick<ReadApp, "canary"> {
  if (!canary || !isPending(canary)) return {};
  // The tasks of an earlier canary may still be stopping.
  const compared = tasks.filter((task) => !task.canary || task.version === canary.version);
  const sides = new Map(compared.map((task) => [task.id, task.canary ? "canary" : "old"] as const));
  return { canary: { version: canary.version, sides } };
}

/** The problems of an app whose labels are valid. */
function labelProblems(appId: string, { unknown, ports }: AppLabels, { main }: AppRoutes): Problem[] {
  const closed =
    "the service port stays closed because it cannot use TLS; host names use the ingress proxy's certificates";
  return [
    ...(unknown.length > 0 ? [{ appId, message: `unknown labels: ${unknown.join(", ")}`, isServed: true }] : []),
    ...[...ports].flatMap(([index, { wantsTls }]) =>
      wantsTls
        ? [{ appId, message: `label HAPROXY_${index}_SSL_CERT: ${closed}`, isServed: index !== main?.index }]
        : [],
    ),
  ];
}
