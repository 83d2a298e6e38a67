import { appAddress } from "@drover/lib/marathon/app-address";
import { appTrouble } from "@drover/lib/marathon/trouble";
import type { App, QueueEntry } from "@drover/lib/marathon/types";
import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { renderTable } from "../terminal/format";

export function addApps(drover: Command): void {
  drover
    .command("apps")
    .description("List the apps: how many instances are healthy, running and wanted, the address, and what is wrong.")
    .addOption(environmentOption())
    .option("--json", "for programs")
    .addHelpText("after", examples("apps", "apps -e ci --json"))
    .action(exitsWith(apps));
}

/** What is told of an app. */
function appRow(app: App, queue: readonly QueueEntry[], frontDoor: string) {
  const { id, tasksHealthy, tasksRunning, instances } = app;
  return {
    id,
    healthy: app.healthChecks.length > 0 ? tasksHealthy : null,
    running: tasksRunning,
    wanted: instances,
    address: appAddress(app, frontDoor) ?? null,
    trouble: appTrouble(app, queue)?.text ?? null,
  };
}

function apps({ environment, json = false }: { environment: string; json?: boolean }): Promise<number> {
  return withClusterApi(environment, async ({ marathon, endpoints }) => {
    const embed = ["apps.counts", "apps.deployments", "apps.lastTaskFailure"] as const;
    const [found, queue] = await Promise.all([marathon.apps(embed), marathon.queue()]);
    const rows = found.map((app) => appRow(app, queue, endpoints.frontDoor ?? ""));
    if (json) {
      process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
    } else if (rows.length === 0) {
      process.stderr.write("There are no apps yet: `drover deploy apps/demo-nginx/app.json` starts one.\n");
    } else {
      const lines = rows.map(({ id, healthy, running, wanted, address, trouble }) => [
        id.slice(1),
        String(healthy ?? "-"),
        String(running),
        String(wanted),
        address ?? "-",
        trouble ?? "",
      ]);
      process.stdout.write(renderTable([["APP", "HEALTHY", "RUNNING", "WANTED", "ADDRESS", ""], ...lines]));
    }
    return 0;
  });
}
