import { withoutState } from "@drover/lib/definitions/exported";
import { nameOf } from "@drover/lib/definitions/workloads";
import type { Command } from "commander";
import { stringify } from "yaml";
import { findApp, findWorkload } from "../apps/find";
import { assertHasVersion, definitionAt, versionsOf } from "../apps/versions";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { renderTable } from "../terminal/format";

export function addShow(drover: Command): void {
  drover
    .command("show")
    .description("Print the definition of an app, pod, job or group, in a form that `drover deploy` accepts.")
    .argument("<name>", "an id, or a job's name")
    .argument("[version]", "an earlier version of an app or a pod")
    .option("--versions", "list the versions of an app or a pod, and what each changed")
    .option("--yaml", "print YAML instead of JSON")
    .option("--job", "the job, if an app has the same name")
    .addOption(environmentOption())
    .addHelpText("after", examples("show web > web.json", "show web --versions", "show backup --job --yaml"))
    .action(exitsWith(show));
}

interface ShowOptions {
  environment: string;
  versions?: boolean;
  yaml?: boolean;
  job?: boolean;
}

function show(name: string, version: string | undefined, options: ShowOptions): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const found = await findWorkload(cluster, name, options.job);
    const { kind, id, value } = found;
    const print = (definition: object): number => {
      process.stdout.write(options.yaml ? stringify(definition) : `${JSON.stringify(definition, null, 2)}\n`);
      return 0;
    };
    if (!version && !options.versions) return print(withoutState(kind, value));
    if (kind !== "app" && kind !== "pod") {
      throw new Error(`${nameOf(found)} is a ${kind}. Versions are available only for apps and pods`);
    }
    const { marathon } = cluster;
    const service = await findApp(marathon, id);
    if (version && !options.versions) {
      await assertHasVersion(marathon, service, version);
      return print(await definitionAt(marathon, service, version));
    }
    const rows = [["VERSION", "CHANGED"]];
    for await (const { version, changed } of versionsOf(marathon, service)) {
      rows.push([version, changed ? changed.join(", ") || "(restarted)" : "(oldest stored version)"]);
    }
    process.stdout.write(renderTable(rows));
    return 0;
  });
}
