import { existsSync } from "node:fs";
import { runScript } from "@drover/lib/backup/machine-access";
import { type ComposeApp, withEnv } from "@drover/lib/compose/convert";
import type { Loaded } from "@drover/lib/compose/load";
import { isCompose } from "@drover/lib/compose/sources";
import { assertVolumesKept, type Storage, storageOf } from "@drover/lib/compose/volumes";
import { readDefinitions } from "@drover/lib/definitions/read";
import { nameOfPath, readFileBytes } from "@drover/lib/definitions/read-file";
import type { Workload } from "@drover/lib/definitions/workloads";
import { isWithin } from "@drover/lib/marathon/model/path-id";
import { sharedVolume } from "@drover/lib/shared-volume";
import { readInventory } from "@drover/lib/volumes/block-inventory";
import { cloudFacts } from "../../stacks/clouds";
import { warn, workloadsOf } from "../apps/plan";
import { pushToRegistry } from "../apps/push";
import { machineAccess } from "../backup/access";
import type { ClusterApi } from "../cluster/api";
import { withCluster, withClusterApi } from "../cluster/cluster";
import { runningOutputs } from "../cluster/outputs";
import { savedLogin } from "../login/saved-login";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { sealInCluster } from "../secrets/reseal";
import { resolveImages } from "./images";
import { assertNoComposeOptions, type ComposeOptions, convertProject, loadProject } from "./project";

export interface ReadOptions extends ComposeOptions {
  environment: string;
  dryRun?: boolean;
  strict?: boolean;
}

/**
 * Reads the files of a deployment, and prints their warnings. The Compose files among them form one project, whose
 * images are built and pushed, and whose secrets are sealed.
 */
export async function readDeployed(paths: readonly string[], options: ReadOptions): Promise<Workload[]> {
  const files = paths.map((path) => ({ path, content: readFileBytes(path) }));
  const compose = files.filter(({ path, content }) => isCompose(path, content.toString()));
  const others = files.filter((file) => !compose.includes(file));
  const definitions = others.map(({ path, content }) => readDefinitions(nameOfPath(path), content));
  const workloads = workloadsOf(definitions, options.strict ?? false);
  if (compose.length === 0) {
    assertNoComposeOptions(options);
    return workloads;
  }
  const input = compose.find(({ path }) => path === "-")?.content.toString();
  const loaded = await loadProject(
    compose.map(({ path }) => path),
    options,
    input,
  );
  return [...(await prepareProject(loaded, options)), ...workloads];
}

async function prepareProject(
  loaded: Loaded,
  { environment, dryRun, strict = false }: ReadOptions,
): Promise<Workload[]> {
  // Mistakes are reported before the slow builds.
  const first = convertProject(loaded);
  const sealed = await withClusterApi(environment, async (cluster) => {
    await checkCluster(cluster, first.group, first.apps);
    return sealSecrets(cluster, first.apps);
  });
  // A user who is only logged in has no environment file.
  const hasExamples =
    existsSync(configFile(environment)) && cloudFacts(stackEnvironment(environment)).isSingleHost === true;
  const images = await resolveImages(loaded, { hasExamples, builds: true });
  const { group, apps, findings } = convertProject(loaded, images);
  for (const note of findings.notes) process.stderr.write(`note: ${note}\n`);
  warn(findings.warnings, strict);
  const local = Object.values(images).filter(({ isLocal }) => isLocal);
  if (local.length > 0 && !dryRun) {
    await withCluster(environment, async (cluster) => {
      for (const { image } of local) await pushToRegistry(cluster, image);
    });
  }
  return [
    group,
    ...apps.map(({ secrets: _, ...app }) => ({ ...app, value: withEnv(app.value, sealed.get(app.id) ?? {}) })),
  ];
}

/** @throws Error if the cluster cannot run the project, or would leave its data behind */
async function checkCluster({ marathon, name }: ClusterApi, group: Workload, apps: readonly Workload[]): Promise<void> {
  await marathon.call("GET", "/v2/names").catch((error: Error & { status?: number }) => {
    if (error.status !== 404) throw error;
    throw new Error(`the Marathon of ${name} is too old for Compose files. To update it, run: drover up ${name}`);
  });
  const running = (await marathon.apps()).filter(({ id }) => isWithin(id, group.id));
  if (running.some(({ id }) => id === group.id)) {
    throw new Error(group.describe([], `the app ${group.id} already has the project's name. Pass --project-name`));
  }
  const [mounted, wanted] = [storageOf(running), storageOf(apps.map(({ value }) => value))];
  assertVolumesKept(mounted, wanted);
  const unmounted = wanted.filter(({ name }) => !mounted.some((each) => each.name === name));
  // A user who is only logged in cannot reach the slaves.
  if (unmounted.length > 0 && !savedLogin(name)) assertVolumesKept(await storedVolumes(name), unmounted);
}

/** The cluster's block volumes and shared folders, which include those of removed projects. */
async function storedVolumes(environment: string): Promise<Storage[]> {
  const access = machineAccess(environment, await runningOutputs(environment));
  const { volumes, slaves } = await readInventory(access);
  const script = `[ ! -d ${sharedVolume.mountPoint} ] || ls ${sharedVolume.mountPoint}`;
  const folders = slaves[0] ? await runScript(access.slave(slaves[0]), script, 60_000) : "";
  return [
    ...volumes.map(({ name }) => ({ name, isShared: false })),
    ...folders.split("\n").map((name) => ({ name, isShared: true })),
  ];
}

/** @returns the sealed variables by app */
async function sealSecrets(
  cluster: ClusterApi,
  apps: readonly ComposeApp[],
): Promise<Map<string, Record<string, string>>> {
  const sealed = new Map<string, Record<string, string>>();
  for (const { id, secrets } of apps) {
    const entries = Object.entries(secrets).map(async ([name, { value }]) => [
      name,
      await sealInCluster(cluster, value),
    ]);
    sealed.set(id, Object.fromEntries(await Promise.all(entries)));
  }
  return sealed;
}
