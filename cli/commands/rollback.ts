import type { AppRequest } from "@drover/lib/marathon/types";
import type { Command } from "commander";
import { applyToApp } from "../apps/apply";
import { findApp } from "../apps/find";
import { reconfigure } from "../apps/reconfigure";
import { appVersion, previousVersion } from "../apps/versions";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { say } from "../terminal/progress";

export function addRollback(drover: Command): void {
  drover
    .command("rollback")
    .description("Deploy an earlier version of an app, and wait until it is healthy. Keeps the number of instances.")
    .argument("<app>", "the app's id")
    .argument("[version]", "from `drover show <app> --versions` (default: the previous configuration)")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("rollback web", "rollback web 2030-01-01T12:00:00.000Z"))
    .action(exitsWith(rollback));
}

function rollback(
  name: string,
  wanted: string | undefined,
  { environment, timeout }: { environment: string; timeout: number },
): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const { marathon } = cluster;
    const { id, instances } = await findApp(marathon, name);
    const version = wanted ?? (await previousVersion(marathon, id));
    const definition = { ...(await appVersion(marathon, id, version)), instances } as AppRequest;
    say(`${id.slice(1)}: rolling back to ${version}`);
    const advice = `To choose another version, see: drover show ${id.slice(1)} --versions`;
    return applyToApp(cluster, id, { timeoutSeconds: timeout, advice }, () =>
      reconfigure(marathon, [id], ({ force }) => marathon.putApp(id, definition, { force })),
    );
  });
}
