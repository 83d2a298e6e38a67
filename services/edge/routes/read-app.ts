import type { App } from "@drover/lib/marathon/types";
import { type AppLabels, type DeploymentGroup, readLabels } from "../labels/labels";
import { fixedHostPorts } from "./app-ports";
import { type AppRoutesOptions, appRoutes } from "./app-routes";
import type { AppRoutes, Problem } from "./types";

/** One app's routes and problems, before conflicts with other apps are resolved. */
export interface ReadApp {
  id: string;
  /** Undefined if the app is not served at all. */
  routes?: AppRoutes;
  deployment?: DeploymentGroup;
  /** The fixed host ports of its tasks. */
  hostPorts: readonly number[];
  problems: readonly Problem[];
}

/** Reads one app. Errors are returned as problems, not thrown. */
export function readApp(app: App, options: AppRoutesOptions): ReadApp {
  const { id } = app;
  const hostPorts = fixedHostPorts(app);
  try {
    const labels = readLabels(app);
    const routes = appRoutes(app, labels, options);
    const problems = warnings(labels).map((message) => ({ appId: id, message, isServed: true }));
    return { id, routes, hostPorts, problems, ...(labels.deployment ? { deployment: labels.deployment } : {}) };
  } catch (error) {
    const message = `not served: ${(error as Error).message}`;
    return { id, hostPorts, problems: [{ appId: id, message, isServed: false }] };
  }
}

/** Warnings for an app that is served. */
function warnings({ unknown, ports }: AppLabels): string[] {
  const closed =
    "the service port stays closed because it cannot use TLS; host names use the ingress proxy's certificates";
  return [
    ...(unknown.length > 0 ? [`unknown labels: ${unknown.join(", ")}`] : []),
    ...[...ports].flatMap(([index, { wantsTls }]) => (wantsTls ? [`label HAPROXY_${index}_SSL_CERT: ${closed}`] : [])),
  ];
}
