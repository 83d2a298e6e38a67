import type { Command } from "commander";
import { findApp } from "../apps/find";
import { removeApp } from "../apps/remove";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";

export function addRemove(drover: Command): void {
  const command = drover.command("remove");
  command
    .description("End an app and forget its definition, after a question.")
    .argument("<app>", "its id")
    .addOption(environmentOption())
    .option("-y, --yes", "do not ask")
    .addHelpText("after", examples("remove demo-nginx", "remove demo-nginx --yes"))
    .action(async (name: string, { environment, yes = false }: { environment: string; yes?: boolean }) => {
      if (!yes && !process.stdin.isTTY) {
        command.error(`error: without a terminal to ask on, say --yes to remove ${name}`);
      }
      await exitsWith(remove)(name, environment, yes);
    });
}

function remove(name: string, environment: string, isSure: boolean): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const { id, tasksRunning } = await findApp(cluster.marathon, name);
    const question = `Remove ${id.slice(1)} from ${environment}, with its ${tasksRunning} running instances?`;
    if (!isSure && !(await isConfirmed(question))) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
    await removeApp(cluster.marathon, id);
    say(`${id.slice(1)} is removed`);
    return 0;
  });
}
