import { nameOf } from "@drover/lib/definitions/workloads";
import type { Command } from "commander";
import { removeAndWait } from "../../operations/workloads/deployer";
import { persistentPaths } from "../../operations/workloads/members";
import { type Found, findApp, findWorkload, jobPath, jobSummaries } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";

interface RemoveOptions {
  environment: string;
  yes?: boolean;
  job?: boolean;
}

export function addRemove(drover: Command): void {
  const command = drover.command("remove");
  command
    .description("Stop an app, pod or job, and delete its definition and persistent volumes.")
    .argument("<app>", "an id, or a job's name")
    .option("--job", "remove a job; --yes removes a job only with this option")
    .addOption(environmentOption())
    .option("-y, --yes", "do not prompt")
    .addHelpText("after", examples("remove demo-nginx", "remove backup --job --yes"))
    .action(async (name: string, options: RemoveOptions) => {
      if (!options.yes && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal. Add --yes to remove ${name}`);
      }
      await exitsWith(remove)(name, options);
    });
}

/** What a removal destroys or changes besides the definition. */
async function sideEffects(cluster: ClusterApi, found: Found): Promise<string | undefined> {
  if (found.kind === "job") {
    const children = (await jobSummaries(cluster)).filter(({ parents }) => parents?.includes(found.id));
    if (children.length === 0) return undefined;
    const names = children.map(({ name }) => name).join(", ");
    return `Removing ${found.id} changes the jobs that run after it: ${names}. They inherit its parents, or its schedule if they have no other parent.`;
  }
  const paths = persistentPaths(found.value);
  if (paths.length === 0) return undefined;
  return `Removing ${nameOf(found)} destroys the data in its persistent volumes: ${paths.join(", ")}`;
}

function remove(name: string, { environment, yes, job }: RemoveOptions): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const found = await findWorkload(cluster, name, job);
    const { kind, id } = found;
    if (kind === "group") throw new Error(`${nameOf(found)} is a group. Remove each of its apps and pods by name`);
    // A script that repeats an app's removal must not delete a job of the same name.
    if (kind === "job" && yes && !job) {
      throw new Error(`there is no app ${name}, but a job has that name. Add --job to remove it. Nothing was removed`);
    }
    const effects = await sideEffects(cluster, found);
    if (effects) say(effects);
    const running = kind === "job" ? undefined : (await findApp(cluster.marathon, id)).tasksRunning;
    const instances = running === undefined ? "" : `, with its ${running} running instances`;
    if (!yes && !(await isConfirmed(`Remove the ${kind} ${nameOf(found)} from ${environment}${instances}?`))) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
    if (kind === "job") await cluster.request("chronos", jobPath(id), { method: "DELETE" });
    else await removeAndWait(cluster, id);
    say(`Removed the ${kind} ${nameOf(found)}`);
    return 0;
  });
}
