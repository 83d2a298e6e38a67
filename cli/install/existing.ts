import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf, type Workload } from "@drover/lib/definitions/workloads";
import type { VolumeReport } from "@drover/lib/volume-report";
import { blockVolumesOf } from "../../components/apps/app-settings";
import { tryGet } from "../apps/find";
import { machineAccess } from "../backup/access";
import type { ClusterApi } from "../cluster/api";
import type { RunningCluster } from "../cluster/cluster";
import { usedBlockVolumes } from "../restore/used-volumes";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";
import { installedBy } from "./installed";
import type { Service } from "./service";

/** The service's apps, pods and jobs as the cluster has them. */
export async function running(cluster: ClusterApi, { workloads }: Service): Promise<Workload[]> {
  const members = workloads.filter(({ kind }) => kind !== "group");
  const values = await Promise.all(members.map(({ kind, id }) => tryGet(cluster, kind, id)));
  return members.flatMap((member, i) => (values[i] ? { ...member, value: values[i] } : []));
}

/** The block volumes of these apps that exist. */
export async function existingVolumes(cluster: ClusterApi, apps: readonly { value: Fields }[]): Promise<string[]> {
  const names = apps.flatMap(({ value }) => blockVolumesOf(value));
  if (names.length === 0) return [];
  const { volumes } = await cluster.request<VolumeReport>("frontDoor", "/api/volumes");
  return volumes.map(({ name }) => name).filter((name) => names.includes(name));
}

/** The block volumes of these apps that have files. A declared volume exists before any app has used it. */
export async function volumesWithData(cluster: RunningCluster, apps: readonly { value: Fields }[]): Promise<string[]> {
  const names = await existingVolumes(cluster, apps);
  if (names.length === 0) return [];
  say(`checking whether ${names.join(", ")} holds data`);
  return usedBlockVolumes(machineAccess(cluster.name, cluster.outputs), names);
}

/** Whether an app has the id of one of the service's, but was not installed with it. */
export const isForeign = ({ kind, value }: Pick<Workload, "kind" | "value">, { name }: Service): boolean =>
  kind === "app" && installedBy(value) !== name;

/** @throws Error if the service would replace other apps, unless the user confirms it */
export async function confirmReplacement(cluster: ClusterApi, service: Service): Promise<void> {
  const names = (await running(cluster, service)).filter((each) => isForeign(each, service)).map(nameOf);
  if (names.length === 0) return;
  const problem = `${service.name} would replace ${names.join(", ")}, which it did not install`;
  if (process.stdin.isTTY && (await isConfirmed(`${problem}. Continue?`))) return;
  throw new Error(`${problem}. Confirm that in a terminal, or run \`drover remove\` first. Nothing was changed`);
}
