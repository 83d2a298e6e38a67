import { withoutState } from "@drover/lib/definitions/exported";
import { nameOf } from "@drover/lib/definitions/workloads";
import type { Command } from "commander";
import { stringify } from "yaml";
import { findWorkload } from "../apps/find";
import { appVersion, versionsOf } from "../apps/versions";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { renderTable } from "../terminal/format";

export function addShow(drover: Command): void {
  drover
    .command("show")
    .description("Print the definition of an app, pod, job or group, in a form that `drover deploy` accepts.")
    .argument("<name>", "an id, or a job's name")
    .argument("[version]", "an earlier version of an app")
    .option("--versions", "list an app's versions and what each changed")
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
    if ((version || options.versions) && kind !== "app") {
      throw new Error(`${nameOf(found)} is a ${kind}. Versions are available only for apps`);
    }
    if (options.versions) {
      const rows = [["VERSION", "CHANGED"]];
      for await (const { version, changed } of versionsOf(cluster.marathon, id)) {
        rows.push([version, changed ? changed.join(", ") || "(restarted)" : "(oldest stored version)"]);
      }
      process.stdout.write(renderTable(rows));
      return 0;
    }
    const definition = version ? await appVersion(cluster.marathon, id, version) : withoutState(kind, value);
    process.stdout.write(options.yaml ? stringify(definition) : `${JSON.stringify(definition, null, 2)}\n`);
    return 0;
  });
}
