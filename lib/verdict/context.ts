import type { MarathonClient } from "../marathon/client";
import { type Routes, readRoutes } from "../marathon/routes";
import type { Deployment } from "../marathon/types";
import type { MesosRole, VerdictContext } from "./service-verdict";

export interface ContextSources {
  /** The cluster's public URL, for the addresses in `routes`. */
  publicUrl?: string;
  /** The leading master's `GET /roles`. */
  readRoles?(): Promise<{ roles: MesosRole[] }>;
}

export type ClusterContext = Required<Pick<VerdictContext, "queue" | "deployments" | "roles">> & { routes: Routes };

/** Reads what the verdicts of all apps and pods share. */
export async function readContext(
  marathon: MarathonClient,
  { publicUrl, readRoles }: ContextSources = {},
): Promise<ClusterContext> {
  const [queue, deployments = [], routes] = await Promise.all([
    marathon.queue(),
    marathon.tryGet<Deployment[]>("/v2/deployments"),
    readRoutes(marathon, publicUrl),
  ]);
  // The default role cannot have a quota. Without the roles, a quota shows as a lack of resources.
  const mayHaveQuota = queue.some(({ app, pod }) => (app ?? pod)?.role !== "*");
  const found = mayHaveQuota ? await readRoles?.().catch(() => undefined) : undefined;
  return { queue, deployments, routes, roles: found?.roles ?? [] };
}
