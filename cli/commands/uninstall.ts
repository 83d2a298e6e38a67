import { nameOf } from "@drover/lib/definitions/workloads";
import { resourcePath } from "@drover/lib/marathon/client";
import { shellCommand } from "@drover/lib/ssh/shell";
import type { Command } from "commander";
import { blockVolumesOf } from "../../components/apps/app-settings";
import { removeAndWait } from "../../operations/workloads/deployer";
import { persistentPaths } from "../../operations/workloads/members";
import { type Found, jobPath, tryGet } from "../apps/find";
import { machineAccess } from "../backup/access";
import { type RunningCluster, withCluster } from "../cluster/cluster";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { currentSettings } from "../install/current-settings";
import { existingVolumes, isForeign } from "../install/existing";
import { assertUndeclared, installedBy } from "../install/installed";
import { readService, type Service } from "../install/service";
import { stackEnvironment } from "../pulumi/stack";
import { clusterSealingKeys, keepKeysFor, warnOfLostKey } from "../secrets/sealing-keys";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";
import { BlockStorage } from "../volumes/block-storage";

interface UninstallOptions {
  environment: string;
  yes?: boolean;
  deleteData?: boolean;
}

export function addUninstall(drover: Command): void {
  const command = drover.command("uninstall");
  command
    .description("Remove a service's apps and jobs. Its volumes are kept, and the next install uses them.")
    .argument("<service>", "the name of a folder in apps/")
    .option("--delete-data", "also delete its block and persistent volumes")
    .addOption(environmentOption())
    .option("-y, --yes", "do not prompt")
    .addHelpText("after", examples("uninstall kafka", "uninstall kafka --delete-data"))
    .action(async (name: string, options: UninstallOptions) => {
      if (!options.yes && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal. Add --yes to uninstall ${name}`);
      }
      await exitsWith(uninstall)(name, options);
    });
}

/** The service's apps, pods and jobs in the cluster, including apps that its definitions no longer list. */
async function membersOf(cluster: RunningCluster, service: Service): Promise<Found[]> {
  const { name, workloads } = service;
  const found = new Map<string, Found>();
  for (const { kind, id } of workloads.filter(({ kind }) => kind !== "group")) {
    const value = await tryGet(cluster, kind, id);
    if (value && !isForeign({ kind, value }, service)) found.set(id, { kind, id, value });
  }
  for (const app of await cluster.marathon.apps()) {
    if (installedBy(app) === name) found.set(app.id, { kind: "app", id: app.id, value: { ...app } });
  }
  return [...found.values()];
}

/** @throws Error if a volume is declared, or another app uses it */
async function assertDeletable(
  cluster: RunningCluster,
  volumes: string[],
  members: Found[],
  stack: string,
): Promise<void> {
  const declared = volumes.find((name) => Object.hasOwn(stackEnvironment(stack).blockVolumes, name));
  if (declared) {
    throw new Error(
      `the volume ${declared} is declared in drover:blockVolumes. Uninstall without --delete-data, then remove that entry and run \`drover up\`. Nothing was removed`,
    );
  }
  for (const app of await cluster.marathon.apps()) {
    const shared = blockVolumesOf({ ...app }).find((name) => volumes.includes(name));
    if (!shared || members.some(({ id }) => id === app.id)) continue;
    throw new Error(`the app ${nameOf(app)} also uses the volume ${shared}. Nothing was removed`);
  }
}

/** Removes members in reverse order, so that dependents stop first, and then the groups that are empty. */
async function removeAll(cluster: RunningCluster, service: Service, members: readonly Found[]): Promise<void> {
  const { marathon } = cluster;
  for (const member of members.toReversed()) {
    const { kind, id } = member;
    if (kind === "job") await cluster.request("chronos", jobPath(id), { method: "DELETE" });
    else await removeAndWait(cluster, id);
    say(`Removed the ${kind} ${nameOf(member)}`);
  }
  for (const { id } of service.workloads.filter(({ kind, id }) => kind === "group" && id !== "/").reverse()) {
    const group = (await tryGet(cluster, "group", id)) as Record<string, unknown[] | undefined> | undefined;
    if (!group || ["apps", "pods", "groups"].some((list) => group[list]?.length)) continue;
    await marathon.text("DELETE", resourcePath("groups", id), {});
  }
}

function uninstall(name: string, { environment, yes, deleteData }: UninstallOptions): Promise<number> {
  const service = readService(name);
  return withCluster(environment, async (cluster) => {
    assertUndeclared(service, stackEnvironment(environment), environment, "Delete that entry, then run");
    const members = await membersOf(cluster, service);
    const volumes = await existingVolumes(cluster, [...service.workloads, ...members]);
    const doomed = deleteData ? volumes : [];
    if (members.length + doomed.length === 0) throw new Error(`${service.name} is not installed in ${environment}`);
    const stateful = members.filter(({ value }) => persistentPaths(value).length > 0).map(nameOf);
    if (stateful.length > 0 && !deleteData) {
      throw new Error(
        `removing ${stateful.join(", ")} destroys its persistent volumes. Add --delete-data, or stop it with \`drover scale\`. Nothing was removed`,
      );
    }
    await assertDeletable(cluster, doomed, members, environment);
    const data = [...doomed, ...stateful.map((app) => `the persistent volumes of ${app}`)];
    if (data.length > 0) say(`This destroys the data in ${data.join(", ")}`);
    if (!yes && !(await isConfirmed(`Uninstall ${service.name} from ${environment}?`))) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
    const settings = volumes.length > doomed.length ? Object.entries(await currentSettings(cluster, service)) : [];
    if (settings.length > 0) {
      const options = shellCommand(settings.flatMap(([key, value]) => ["--set", `${key}=${value}`]));
      await keepKeysFor(environment, options, await clusterSealingKeys(environment)).catch(warnOfLostKey(environment));
      say(
        `Settings and secrets are removed with the apps. To use the data again, save this command: drover install ${service.name} -e ${environment} ${options}`,
      );
    }
    await removeAll(cluster, service, members);
    for (const volume of doomed) {
      await deleteBlockVolume(cluster, volume);
      say(`Deleted the volume ${volume}`);
    }
    if (volumes.length > doomed.length) {
      say(
        `Kept ${volumes.join(", ")}. To delete the data, run: drover uninstall ${service.name} --delete-data -e ${environment}`,
      );
    }
    return 0;
  });
}

/** Deletes a block volume. */
function deleteBlockVolume({ name, outputs }: RunningCluster, volume: string): Promise<void> {
  return new BlockStorage(machineAccess(name, outputs)).remove(volume);
}
