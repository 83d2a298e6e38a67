import { appAddress } from "@drover/lib/marathon/app-address";
import { healthEmbeds, whyUnhealthy } from "@drover/lib/marathon/app-health";
import type { App, QueueEntry } from "@drover/lib/marathon/types";
import type { Command } from "commander";
import type { ClusterApi } from "../cluster/api";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { renderTable } from "../terminal/format";

export function addApps(drover: Command): void {
  drover
    .command("apps")
    .description("List apps with their instance counts and addresses, and why any is unhealthy.")
    .addOption(environmentOption())
    .option("--json", "print JSON")
    .addHelpText("after", examples("apps", "apps -e ci --json"))
    .action(exitsWith(apps));
}

/** An entry of `drover apps --json`. */
function appRow(app: App, queue: readonly QueueEntry[], cluster: ClusterApi) {
  const { id, tasksHealthy, tasksRunning, instances } = app;
  return {
    id,
    healthy: app.healthChecks.length > 0 ? tasksHealthy : null,
    running: tasksRunning,
    wanted: instances,
    address: appAddress(app, cluster.endpoints.frontDoor ?? "") ?? null,
    trouble: whyUnhealthy(app, queue, (address) => cluster.machineName(address))?.text ?? null,
  };
}

function apps({ environment, json = false }: { environment: string; json?: boolean }): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const { marathon } = cluster;
    const [found, queue] = await Promise.all([marathon.apps(healthEmbeds), marathon.queue()]);
    const rows = found.map((app) => appRow(app, queue, cluster));
    if (json) {
      process.stdout.write(`${JSON.stringify(rows, null, 2)}\n`);
    } else if (rows.length === 0) {
      process.stderr.write("There are no apps. Create one with: drover deploy <file>\n");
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
