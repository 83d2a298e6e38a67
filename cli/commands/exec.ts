import type { Command } from "commander";
import { findApp } from "../apps/find";
import { lineInTask } from "../apps/task-shell";
import { withCluster } from "../cluster/cluster";
import { slaveLogin } from "../cluster/slave";
import { sshInTerminal } from "../cluster/ssh-terminal";
import { environmentOption, examples, exitsWith } from "../command-line";

export function addExec(drover: Command): void {
  drover
    .command("exec")
    .description("Open a shell in a running instance of an app, or run a command there.")
    .argument("<app>", "the app's id")
    .argument("[command...]", "after --; one argument is run by a shell, and several are passed unchanged")
    .addOption(environmentOption())
    .addHelpText(
      "after",
      examples("exec demo-nginx", "exec demo-nginx -- nginx -v", "exec demo-nginx -- 'ls /etc | wc -l'"),
    )
    .action(exitsWith(execute));
}

function execute(name: string, command: readonly string[], { environment }: { environment: string }): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const { id, tasks = [] } = await findApp(cluster.marathon, name, ["apps.tasks"]);
    const task = tasks.find(({ state }) => state === "TASK_RUNNING");
    if (!task)
      throw new Error(`${id.slice(1)} has no running instance. See \`drover apps\` and \`drover logs ${id.slice(1)}\``);
    const hasTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
    const line = lineInTask(task.id, command, hasTerminal);
    return sshInTerminal(environment, cluster.outputs, await slaveLogin(cluster, task.host), { line, hasTerminal });
  });
}
