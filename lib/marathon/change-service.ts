import { type MarathonClient, resourcePath } from "./client";
import { MarathonError } from "./error";
import type { Pod } from "./pod-types";
import type { Service } from "./services";
import type { AppRequest } from "./types";

/** Whether to cancel a deployment that is in the way. `changeApp` decides that. */
interface Force {
  force: boolean;
}

type Named = Pick<Service, "id" | "pod">;

const podPath = (id: string): string => resourcePath("pods", id);

function putPod(
  marathon: MarathonClient,
  id: string,
  pod: object,
  instances: number,
  force: boolean,
): Promise<unknown> {
  const body = { ...pod, version: undefined, scaling: { kind: "fixed", instances } };
  return marathon.call("PUT", podPath(id), { query: { force: String(force) }, body });
}

export async function scaleService(
  marathon: MarathonClient,
  { id, pod }: Named,
  instances: number,
  { force }: Force,
): Promise<void> {
  if (pod) await putPod(marathon, id, await marathon.call<Pod>("GET", podPath(id)), instances, force);
  else await marathon.putApp(id, { instances }, { replace: false, force });
}

/** Replaces all instances in a rolling restart. */
export async function restartService(marathon: MarathonClient, { id, pod }: Named, { force }: Force): Promise<void> {
  if (!pod) return void (await marathon.restartApp(id, { force }));
  await marathon.call("POST", `${podPath(id)}::restart`, { query: { force: String(force) } }).catch((error) => {
    const isTooOld = error instanceof MarathonError && error.status === 405;
    throw isTooOld ? new Error("this cluster's Marathon cannot restart pods yet. Update it with: drover up") : error;
  });
}

/** The stored versions, newest first. */
export async function serviceVersions(marathon: MarathonClient, { id, pod }: Named): Promise<string[]> {
  const versions = await (pod ? marathon.call<string[]>("GET", `${podPath(id)}::versions`) : marathon.versions(id));
  return versions.sort().reverse();
}

/** The definition at a version, as the API returns it. */
export function serviceVersion(
  marathon: MarathonClient,
  { id, pod }: Named,
  version: string,
): Promise<Record<string, unknown>> {
  const versions = pod ? `${podPath(id)}::versions` : `${resourcePath("apps", id)}/versions`;
  return marathon.call("GET", `${versions}/${encodeURIComponent(version).replaceAll("%3A", ":")}`);
}

/** Deploys the configuration of an earlier version, and keeps the number of instances. */
export async function rollBackService(
  marathon: MarathonClient,
  service: Named & Pick<Service, "instances">,
  version: string,
  { force }: Force,
): Promise<void> {
  const { id, instances } = service;
  const { version: _version, versionInfo: _info, ...definition } = await serviceVersion(marathon, service, version);
  if (service.pod) await putPod(marathon, id, definition, instances, force);
  else await marathon.putApp(id, { ...definition, instances } as AppRequest, { force });
}

/**
 * Stops one instance, which Marathon replaces.
 * @param instanceId an id from the service's `tasks`
 * @param options.scale lowers the number of instances instead
 */
export async function stopInstance(
  marathon: MarathonClient,
  { id, pod }: Named,
  instanceId: string,
  { scale = false, force = false }: { scale?: boolean; force?: boolean } = {},
): Promise<void> {
  const item = encodeURIComponent(instanceId);
  if (scale) {
    const query = { scale: "true", force: String(force) };
    await marathon.call("POST", "/v2/tasks/delete", { query, body: { ids: [instanceId] } });
  } else {
    await marathon.call(
      "DELETE",
      pod ? `${podPath(id)}::instances/${item}` : `${resourcePath("apps", id)}/tasks/${item}`,
    );
  }
}

/** Removes the definition. The tasks stop afterwards. */
export async function removeService(
  marathon: MarathonClient,
  { id, pod }: { id: string; pod?: unknown },
): Promise<void> {
  if (!pod) return void (await marathon.deleteApp(id));
  await marathon.call("DELETE", podPath(id), { query: { force: "true" } }).catch((error) => {
    if (!(error instanceof MarathonError && error.status === 404)) throw error;
  });
}
