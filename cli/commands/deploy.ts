import { basename, dirname, resolve } from "node:path";
import { isCompose } from "@drover/lib/compose/sources";
import { readDefinitionFile, readFileBytes } from "@drover/lib/definitions/read-file";
import { nameOf, type Workload } from "@drover/lib/definitions/workloads";
import { isWithin } from "@drover/lib/marathon/model/path-id";
import type { Command } from "commander";
import { readInstallFile } from "../../components/apps/install-file";
import { cloudFacts } from "../../stacks/clouds";
import { assertValid } from "../apps/deploy-plan";
import { provideExamples } from "../apps/example-images";
import { planDeployment, renderPlan, summarizeStep } from "../apps/plan";
import { addReleaseOptions, previewCanary, type ReleaseFlags, releasePlan } from "../apps/release";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { readDeployed } from "../compose/deploy";
import { addComposeOptions } from "../compose/project";
import { serviceFolders } from "../install/service";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";

export function addDeploy(drover: Command): void {
  const command = drover
    .command("deploy")
    .description(
      "Create or update apps, groups, pods and jobs. Waits until the apps are healthy, and prints their addresses. " +
        "Removes nothing.",
    )
    .argument("<file...>", "definitions in JSON or YAML, or Compose files; - reads standard input")
    .option("--dry-run", "show what would change")
    .option("--strict", "fail on warnings, such as fields that are ignored or cannot work")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText(
      "after",
      examples(
        "deploy compose.yaml",
        "deploy apps/demo-nginx/app.json",
        "deploy web.yaml job.json --dry-run --strict",
        "deploy web.yaml --canary 1 --watch 120",
      ),
    )
    .action(exitsWith(deploy));
  addReleaseOptions(command);
  addComposeOptions(command);
}

interface DeployOptions extends ReleaseFlags {
  environment: string;
  dryRun?: boolean;
  strict?: boolean;
}

async function deploy(paths: string[], options: DeployOptions): Promise<number> {
  const { environment, dryRun, strict = false } = options;
  const workloads = await readDeployed(paths, options);
  for (const hint of installHints(paths, environment)) process.stderr.write(`warning: ${hint}\n`);
  return withClusterApi(environment, async (cluster) => {
    const plan = await planDeployment(cluster, workloads, { strict });
    if (dryRun) {
      assertValid(plan);
      process.stdout.write(renderPlan(plan) + (await previewCanary(cluster, plan, options)));
      reportUnlisted(plan.unlisted, workloads);
    } else {
      await provideExamples(
        environment,
        workloads.map(({ value }) => value),
      );
      await releasePlan(cluster, plan, options, () => {
        for (const step of plan.steps) say(summarizeStep(step));
        reportUnlisted(plan.unlisted, workloads);
      });
    }
    return 0;
  });
}

/** The root group holds everything, also the cluster's registry and the declared apps, so its members get no advice. */
function reportUnlisted(ids: readonly string[], workloads: readonly Workload[]): void {
  const groups = workloads.filter(({ kind, id }) => kind === "group" && id !== "/");
  const members = ids.filter((id) => groups.some((group) => isWithin(id, group.id)));
  for (const name of members.map((id) => nameOf({ id }))) {
    say(`${name} is not in the group's file, and is kept. To remove it, run: drover remove ${name}`);
  }
  if (members.length < ids.length) say("The file defines the root group. The apps and pods that it omits are kept.");
}

/** Warnings for definitions in apps/ that name an image that only the machines on Docker start with. */
function installHints(paths: readonly string[], environment: string): string[] {
  return paths.flatMap((path) => {
    const folder = dirname(resolve(path));
    if (path === "-" || serviceFolders().get(basename(folder)) !== folder) return [];
    if (isCompose(path, readFileBytes(path).toString())) return [];
    const text = JSON.stringify(readDefinitionFile(path).definitions);
    const image = Object.keys(readInstallFile(folder).images).find((name) => text.includes(JSON.stringify(name)));
    if (!image || cloudFacts(stackEnvironment(environment)).isSingleHost) return [];
    return `${path}: the slaves of ${environment} do not have Drover's ${image}, and look for it on Docker Hub. To use the cluster's registry, run: drover install ${basename(folder)} -e ${environment}`;
  });
}
